import type { ModelDeclaration, ModelVariable } from '../../../compiler/internals.ts';
import { anyCore, slotOf } from '../../../compiler/internals.ts';
import type { ExecutableModel } from '../executable-model.ts';
import type { CrashSteps } from '../machine/crash-steps.ts';
import type { ProcessPlace } from '../machine/machine.ts';
import { partsOf } from './accesses.ts';
import type { Mentions } from './mentions.ts';

/**
 * Decides which shortcuts are sound while a crash may still come. The crash must commute with the step, or else undo it:
 * a process that starts afresh may write only its frame, which is its label, value parameters, locals and stack.
 */
export class CrashParts {
  private readonly model: ExecutableModel;
  private readonly mentions: Mentions;
  /** The parts that a crash may read or write, apart from the frames that it resets. */
  private readonly used = new Set<number>();
  /** Those frames, by process. */
  private readonly frames = new Map<number, ReadonlySet<number>>();

  constructor(model: ExecutableModel, crashes: CrashSteps, mentions: Mentions) {
    this.model = model;
    this.mentions = mentions;
    const hasBackups = crashes.steps.some(({ fault }) => fault?.kind === 'backup');
    const history = { slot: crashes.historySlot, index: undefined };
    for (const node of crashes.nodes) {
      const backedUp = hasBackups ? [...node.durable, ...node.partlyDurable] : [];
      for (const { slot, index } of [history, ...node.volatile, ...backedUp])
        for (const part of model.engine.rows.partsAt(slot, index)) this.used.add(part);
      this.use([...node.modelled, ...node.separate]);
      for (const process of node.processes) if (!node.resuming.includes(process)) this.addFrame(process);
    }
  }

  allows(process: number, read: readonly number[], written: readonly number[]): boolean {
    const frame = this.frames.get(process);
    if ([...read, ...written].some((part) => this.used.has(part))) return false;
    const others = [...this.frames.values()].filter((each) => each !== frame);
    if (read.some((part) => others.some((each) => each.has(part)))) return false;
    return frame === undefined || written.every((part) => frame.has(part));
  }

  private use(uses: readonly { readonly variable: ModelVariable }[]): void {
    for (const { variable } of uses) for (const part of partsOf(this.model, variable)) this.used.add(part);
  }

  private addFrame(process: number): void {
    const { layout, population, restarts } = this.model.parts;
    const { declaration, base } = population.places[process] as ProcessPlace;
    const declared = layout.declarations[declaration] as ModelDeclaration;
    const { body } = declared;
    const symbols = [
      ...body.params.filter(({ ref }) => !ref),
      ...layout.procedures.flatMap(({ params }) => params),
      ...[body, ...layout.procedures].flatMap(({ variables }) => variables.map(({ symbol }) => symbol)),
    ];
    const frame = [layout.pc, layout.stack, ...symbols.map((symbol) => layout.bySymbol.get(symbol))];
    const { rows } = this.model.engine;
    this.frames.set(
      process,
      new Set(frame.flatMap((variable) => (variable ? rows.partsAt(slotOf(variable, base), undefined) : []))),
    );
    this.use(this.mentions.inArguments(declared));
    for (const each of [body, ...layout.procedures])
      this.use(this.mentions.inInitialValues(each).filter(({ way }) => way === 'any'));
    // An initial value may read through a reference, and its mapping macro may write.
    const isRead = ({ kind }: { readonly kind: string }): boolean => kind === 'nestedRead';
    if (body.variables.some(({ initial }) => initial !== undefined && anyCore(initial.value, isRead)))
      this.use(restarts?.uses[declaration] ?? []);
  }
}
