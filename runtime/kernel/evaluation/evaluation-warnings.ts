/**
 * An expression may have a likely mistake that is no error in TLA+, such as `balance[name] := 5` with a new key. The
 * checker warns of those that its model reaches. A program meets other values, so it must warn too.
 */
import type { WarningListener } from '../../tla/hooks.ts';
import type { Site } from '../../tla/index.ts';
import type { Environment } from '../environment.ts';
import { EvaluationWarning } from '../errors.ts';

/** Passes the warnings of one scheduler's contexts to its environment, once for each place in the spec. */
export class EvaluationWarnings implements WarningListener {
  /** The context that is being evaluated. A warning without a place of its own gets this context's label. */
  evaluated:
    { readonly currentLabel?: string | undefined; readonly currentPlace?: string | undefined } | undefined =
    undefined;
  private readonly environment: Environment;
  /** The places that have had their warning. */
  private readonly reported = new Set<string>();

  constructor(environment: Environment) {
    this.environment = environment;
  }

  hear(message: () => string, at: Site | undefined): void {
    const place = at === undefined ? this.placeOfSection() : `${at.file}:${at.line}:${at.column}`;
    if (place === undefined || this.reported.has(place)) return;
    this.reported.add(place);
    this.environment.warn?.(new EvaluationWarning(place, message()));
  }

  private placeOfSection(): string | undefined {
    const { currentLabel, currentPlace } = this.evaluated ?? {};
    return currentPlace === undefined ? currentLabel : `${currentPlace} (${currentLabel})`;
  }
}
