/** Looks at contexts and resources without changing them. */
import { copyOf } from '../../../runtime/kernel/evaluation/activations.ts';
import { BLOCKED, DONE } from '../../../runtime/kernel/archetype.ts';
import type { Frame } from '../../../runtime/kernel/archetype.ts';
import type { MPCalContext, Resource } from '../../../runtime/kernel/index.ts';
import type { Phase } from '../../../runtime/kernel/dry-runs/inspection.ts';
import { resourceBehind } from '../../../runtime/kernel/recording/named-resource.ts';
import { DryRun } from '../../../runtime/kernel/dry-runs/dry-run.ts';
import type { Value } from '../../../runtime/tla/index.ts';

/** The private fields of a context. `inspect` cannot tell a parked context from one that was woken. */
interface Insides {
  readonly phase: Phase;
  readonly label: number;
  readonly frame: Frame;
}

export function insidesOf(context: MPCalContext): Insides {
  return context as unknown as Insides;
}

export class Bystander extends DryRun {
  private readonly context: MPCalContext;

  constructor(context: MPCalContext) {
    super(context);
    this.context = context;
  }

  /** True if some choice of the context's next section runs to its end. */
  findsStep(): boolean {
    const { label, frame } = insidesOf(this.context);
    const section = this.context.archetype.jumpTable[label];
    this.chooser.beginEvaluation(0);
    do {
      this.chooser.beginAttempt();
      if ((this.undoing(() => section?.body(this, copyOf(frame) as never)) ?? BLOCKED) !== BLOCKED)
        return true;
    } while (this.chooser.advance());
    return false;
  }

  /** Gives undefined if `access` throws, as a blocked read inside an expression and a closed resource do. */
  undoing<Result>(access: () => Result): Result | undefined {
    try {
      return access();
    } catch {
      return undefined;
    } finally {
      for (const resource of this.touched) if (resource.owner === undefined) resource.abort();
      this.touched.clear();
    }
  }

  readPath(reference: Resource, indices: readonly Value[]): Value | undefined {
    return this.readFrom(resourceBehind(reference), indices);
  }

  writePath(reference: Resource, indices: readonly Value[], value: Value): boolean {
    const resource = resourceBehind(reference);
    const [index] = indices;
    return index === undefined ? resource.write(this, value) : resource.writeAt(this, index, value);
  }

  localRef(frame: Frame, name: string): Resource {
    return this.context.localRef(frame, name);
  }

  call(): number {
    return DONE;
  }

  tailCall(): number {
    return DONE;
  }

  return(): number {
    return DONE;
  }
}
