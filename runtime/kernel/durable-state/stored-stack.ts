/**
 * Keeps the stored form of a call stack up to date. See `StoredCall` for that form.
 *
 * Building it anew after each step would make a deep recursion quadratic. But a step changes little: its own frame, the
 * frame that it calls, and the variables to which its `ref` parameters point. So only those levels get new records, and
 * the rest of the sequence is shared with the last state.
 */
import { emptyTuple, makeRecordFromObject, makeTupleFrom, recordMaker } from '../../tla/index.ts';
import type { TlaTuple, Value } from '../../tla/index.ts';
import type { Frame } from '../archetype.ts';
import type { FrameVariable } from '../contract/variable-resource.ts';
import { referencesIn, valuesIn } from '../evaluation/activations.ts';
import type { Routine, Routines } from '../evaluation/activations.ts';
import { resourceBehind } from '../recording/named-resource.ts';
import type { Resource } from '../resource.ts';
import { adoptedMark } from './migration.ts';

/** The place to which a reference points. */
interface Target {
  /** See `StoredCall.references`. */
  readonly text: string;
  /** The level whose record has the value. Undefined for a parameter of the archetype. */
  readonly level: number | undefined;
}

/** The archetype at level 0, or a call above it. */
interface Level {
  readonly routine: Routine;
  readonly frame: Frame;
  /** The references that no lower level has. Their targets leave with this level. */
  readonly introduced: Resource[];
  /** The variables whose frames a tail call has dropped, by their stored names. This call stores them as its own. */
  readonly adopted: Map<string, FrameVariable>;
}

const callFields = ['procedure', 'label', 'variables', 'references'];
/** The makers of a call's record, prepared for each set of fields: without and with `sites`, then likewise `from`. */
const callRecords = [callFields, [...callFields, 'sites']].map(
  (fields) => [recordMaker(fields), recordMaker([...fields, 'from'])] as const,
);

export class StoredStack {
  /** A record for each level but the first. */
  calls: TlaTuple = emptyTuple;
  private readonly routines: Routines;
  private readonly labelName: (label: number) => string;
  /** The stack as of the last `update`, from the archetype upwards. */
  private readonly levels: Level[] = [];
  /** The index of each frame in `levels`. */
  private readonly levelOfFrame = new Map<Frame, number>();
  /** The target of each reference in `levels`. */
  private readonly targets = new Map<Resource, Target>();

  constructor(routines: Routines, labelName: (label: number) => string) {
    this.routines = routines;
    this.labelName = labelName;
  }

  /** The archetype's own frame. */
  get bottom(): Frame {
    return (this.levels[0] as Level).frame;
  }

  /** The label at which a level continues, if the top of the stack is at `topLabel`. */
  labelAt(level: number, topLabel: number): number {
    return this.levels[level + 1]?.frame.returnLabel ?? topLabel;
  }

  /** Follows one step, which has left `top` at `label`. It must see every step, but the first call may get any stack. */
  update(top: Frame, label: number): void {
    const { levels, levelOfFrame } = this;
    const written = this.levelsReachedByTop();
    // The frames to add, the top first. The highest known one is among them, since the step may have changed all of it.
    const frames = [top];
    let lowest = top;
    while (lowest.caller !== undefined && !levelOfFrame.has(lowest)) {
      lowest = lowest.caller;
      frames.push(lowest);
    }
    const keptCount = levelOfFrame.get(lowest) ?? 0;
    while (levels.length > keptCount) this.pop();
    for (const frame of frames.toReversed()) this.push(frame);

    const firstNew = Math.max(1, keptCount);
    let calls = this.calls.slice(0, firstNew - 1);
    for (const level of written)
      if (level > 0 && level < firstNew) calls = calls.with(level - 1, this.recordOf(level, label));
    for (let level = firstNew; level < levels.length; level += 1)
      calls = calls.append(this.recordOf(level, label));
    this.calls = calls;
  }

  /** The levels whose variables the topmost call can change through its references. */
  private levelsReachedByTop(): readonly number[] {
    const top = this.levels.at(-1);
    return top?.routine.references.flatMap((name) => this.targetOf(top, name).level ?? []) ?? [];
  }

  private targetOf({ routine, frame }: Level, parameter: string): Target {
    return this.targets.get(referencesIn(frame)[routine.fieldOf(parameter)] as Resource) as Target;
  }

  private pop(): void {
    const { frame, introduced } = this.levels.pop() as Level;
    this.levelOfFrame.delete(frame);
    for (const reference of introduced) this.targets.delete(reference);
  }

  private push(frame: Frame): void {
    const { levels, targets } = this;
    const routine = this.routines.routineOf(frame);
    const added: Level = { routine, frame, introduced: [], adopted: new Map() };
    const level = levels.length;
    levels.push(added);
    this.levelOfFrame.set(frame, level);
    for (const name of routine.references) {
      const reference = referencesIn(frame)[routine.fieldOf(name)] as Resource;
      if (level > 0 && targets.has(reference)) continue;
      added.introduced.push(reference);
      const target = level === 0 ? { text: name, level: undefined } : this.locate(reference, name, level);
      targets.set(reference, target);
    }
  }

  /** Finds the variable behind a reference. If no frame on the stack declares it, the call at `level` adopts it. */
  private locate(reference: Resource, parameter: string, level: number): Target {
    const variable = resourceBehind(reference) as FrameVariable;
    const homeLevel = this.levelOfFrame.get(variable.frame) ?? -1;
    const owner = this.levels[homeLevel]?.routine;
    const name = owner?.variables.find((each) => owner.fieldOf(each) === variable.field);
    if (name !== undefined) return { text: `${homeLevel}.${name}`, level: homeLevel };
    (this.levels[level] as Level).adopted.set(adoptedMark + parameter, variable);
    return { text: `${level}.${adoptedMark}${parameter}`, level };
  }

  private recordOf(level: number, topLabel: number): Value {
    const call = this.levels[level] as Level;
    const { routine, frame, adopted } = call;
    const variables: Record<string, Value> = Object.fromEntries([
      ...routine.variables.map((name) => [name, valuesIn(frame)[routine.fieldOf(name)] as Value] as const),
      ...[...adopted].map(
        ([name, { frame: home, field }]) => [name, valuesIn(home)[field] as Value] as const,
      ),
    ]);
    const references = Object.fromEntries(
      routine.references.map((name) => [name, this.targetOf(call, name).text]),
    );
    const fields = [
      routine.name,
      this.labelName(this.labelAt(level, topLabel)),
      makeRecordFromObject(variables),
      makeRecordFromObject(references),
    ];
    const { calledFrom, $sites: sites } = frame;
    const [callRecord, lastCallRecord] = callRecords[sites === undefined ? 0 : 1] as (typeof callRecords)[0];
    if (sites !== undefined) fields.push(makeTupleFrom([...sites]));
    return calledFrom === undefined
      ? callRecord(fields)
      : lastCallRecord([...fields, this.labelName(calledFrom)]);
  }
}
