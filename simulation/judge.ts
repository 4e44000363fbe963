import {
  conformanceText,
  diagramOfLogs,
  diagramPage,
  LogProblem,
  LogReader,
  validateRun,
} from '../checker/index.ts';
import type { ConformanceReport, Log, TraceSpec } from '../checker/index.ts';
import { loadValidation, optionsFor } from '../checker/internals.ts';
import { findingNotes, findingText } from '../runtime/kernel/assumptions/findings.ts';
import type { Problem } from './errors.ts';
import type { SimulationOptions } from './options.ts';
import type { RunResult } from './run.ts';
import type { SimulatedRun } from './api.ts';

const setBackNote = 'Assumed: the time of the macro Clock goes back where a fault has set a clock back.';

export interface Verdict {
  readonly problem?: Problem;
  /** The validator's notes on a run that it accepts. The message of a problem has its own. */
  readonly notes: readonly string[];
}

/** Validates and draws runs. This file alone needs the checker, so it loads on demand. */
export class Judge {
  private readonly validate: ((logs: readonly Log[]) => ConformanceReport) | undefined;
  private readonly spec: TraceSpec | undefined;

  constructor({ spec, ...options }: SimulationOptions) {
    if (spec === false) return;
    const { texts, options: loaded } = loadValidation({ ...options, spec, strict: true });
    this.spec = texts;
    // Without rules, the validator takes a restart for two runs that were mixed up.
    this.validate = (logs) =>
      validateRun(texts, logs, { restarts: {}, ...optionsFor('validateRun', loaded) });
  }

  /** Throws SpecProblem if the spec does not compile. */
  verdictOn(run: RunResult): Verdict {
    try {
      const { sections, isSetBack } = run;
      const report =
        sections === 0 ? undefined : this.validate?.(logsOf(run).map((log) => ({ ...log, isSetBack })));
      if (report === undefined) return verdictOfNodes(run);
      if (report.result === 'conforms')
        return { notes: [...report.notes, ...(isSetBack ? [setBackNote] : [])] };
      return {
        problem: { code: 'SPEC_VIOLATED', message: conformanceText(report).trimEnd(), report },
        notes: [],
      };
    } catch (error) {
      if (!(error instanceof LogProblem)) throw error;
      return { problem: { code: 'SPEC_VIOLATED', message: error.message }, notes: [] };
    }
  }

  /** The page opens at the event that the spec rejects, if there is one. */
  pageOf(run: SimulatedRun, problem: Problem, rejection: Problem | undefined): string {
    const diagram = diagramOfLogs(`Seed ${run.seed}`, logsOf(run), rejection?.report, this.spec);
    return diagramPage({
      ...diagram,
      verdict: rejection?.report?.message ?? problem.message.split('\n')[0] ?? '',
      notes: [...run.schedule.map((line) => line.trim()), ...diagram.notes],
    });
  }
}

/** Without a spec, the compiled modules still know what the check assumed. */
function verdictOfNodes({ doubts }: RunResult): Verdict {
  const broken = doubts.find(({ status }) => status === 'broken');
  if (broken === undefined) return { notes: findingNotes(doubts) };
  return { problem: { code: 'SPEC_VIOLATED', message: findingText(broken) }, notes: [] };
}

function logsOf({ logs }: SimulatedRun): readonly Log[] {
  const reader = new LogReader();
  return Object.entries(logs).map(([file, text]) => reader.read(file, text));
}
