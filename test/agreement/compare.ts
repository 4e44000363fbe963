/** Compares what the checker says about one system with what its program does. */
import { Refusal } from '../../runtime/launch/refusal.ts';
import { excuseOf } from './excuses.ts';
import { isHandMade, settingsText } from './grammar/settings.ts';
import { specText } from './grammar/spec-text.ts';
import { stressed } from './grammar/stress.ts';
import type { System } from './grammar/system.ts';
import { Judge } from './judge.ts';
import type { Difference, RunJudge } from './judge.ts';
import { SystemModel } from './model.ts';
import { rehearsalOf } from './running/deployment.ts';
import { programOf } from './running/program.ts';
import type { Program } from './running/program.ts';
import { Trial } from './running/trial.ts';
import { StressJudge } from './stress-judge.ts';

export interface Compared {
  /** The outcome of the spec's own check: `passed`, or the reason why it promises nothing. */
  readonly verdict: string;
  readonly runs: number;
  /** The number of runs whose end was compared with the model. */
  readonly ends: number;
  readonly difference: Difference | undefined;
}

const briefMilliseconds = 1500;
const longMilliseconds = 30_000;

/** Runs are cheap beside the compiling. Those with several nodes or with crashes have more ways to go. */
function runsOf({ restarts }: System, nodes: number): number {
  return (nodes > 1 ? 6 : 3) * (restarts > 0 ? 2 : 1);
}

const unrun = (verdict: string): Compared => ({ verdict, runs: 0, ends: 0, difference: undefined });

export async function compare(system: System, seed: number): Promise<Compared> {
  let refusal: string | undefined;
  try {
    const program = programOf('Spec', specText(system));
    refusal = await rehearsalOf(system, program);
    const result = await compared(system, program, seed);
    const hasRun = result.runs > 0 && result.difference === undefined;
    // The check does not see the module, which supplies the resources that are made by hand.
    if (refusal === undefined || !hasRun || system.variables.some(isHandMade)) return result;
    return { ...result, difference: { kind: 'refused only by the check', text: refusal } };
  } catch (error) {
    // A refusal is an excuse only if `check --settings` foresees it.
    if (error instanceof Refusal && (refusal !== undefined || (await isRefusalForeseen(system))))
      return unrun('refused by the planner');
    const { message, stack = message } = error as Error;
    return { ...unrun('none'), difference: { kind: `throws ${message.slice(0, 24)}`, text: stack } };
  }
}

/** The search itself doubts a parameter that only a module could bind. A rehearsal assumes such a module. */
async function isRefusalForeseen(system: System): Promise<boolean> {
  const model = await SystemModel.of(system, false);
  const report = await model?.check(model.ownQuestion);
  // Only a check that has found no violation gets doubts.
  return report?.result !== 'ok' || report.noteDetails.some(({ kind }) => kind === 'no-start');
}

async function compared(system: System, program: Program, seed: number): Promise<Compared> {
  const model = await SystemModel.of(system);
  if (model === undefined) return unrun('refused by the checker');
  const judge = new Judge(system, model);
  const verdict = excuseOf(await model.check(model.ownQuestion)) ?? 'passed';
  const rounds = [
    ...new Array<number>(runsOf(system, model.nodes)).fill(system.rounds),
    system.roundsUnderLoad ?? [],
  ].flat();
  let difference = await ofReduction(system, model);
  let runs = 0;
  for (; runs < rounds.length && difference === undefined; runs += 1)
    difference = await ofRun(system, program, judge, 16 * seed + runs, rounds[runs] as number);
  const ends = Math.min(judge.ends, runs);
  // A spec whose model fails would end most runs early.
  if (difference !== undefined || system.stress === undefined || model.extent === 'fails')
    return { verdict, runs, ends, difference };
  const underStress = await ofStress(stressed(system, system.stress), model, seed);
  return { verdict, runs: runs + underStress.runs, ends, difference: underStress.difference };
}

async function ofStress(
  system: System,
  model: SystemModel,
  seed: number,
): Promise<Pick<Compared, 'runs' | 'difference'>> {
  const program = programOf('Spec', specText(system));
  const judge = new StressJudge(system, model.assumed);
  const count = model.nodes > 1 ? 6 : 3;
  for (let runs = 1; runs <= count; runs += 1) {
    const difference = await ofRun(system, program, judge, 16 * seed + runs, system.rounds);
    if (difference === undefined) continue;
    const lines = [
      'This is a run of the stressed version:',
      specText(system),
      `Settings: ${settingsText(system)}`,
    ];
    return { runs, difference: { ...difference, text: [difference.text, ...lines].join('\n') } };
  }
  return { runs: count, difference: undefined };
}

/** A model with several violations may show another one first. */
async function ofReduction(system: System, model: SystemModel): Promise<Difference | undefined> {
  const report = await model.check(model.ownQuestion);
  // A reduction is most likely to hide a violation, and checking a right spec again would take long.
  if (report === undefined || (report.result === 'ok' && system.claim.kind !== 'invariant')) return undefined;
  const other = (await model.reducedVerdicts()).find(
    ({ result }) => (result === 'ok') !== (report.result === 'ok'),
  );
  return (
    other && { kind: 'reduced', text: `The verdict is ${report.result}, but ${other.result} with --reduce.` }
  );
}

/** A brief quiet is cheap, but the program may only be slow. So a difference must also show after a long one. */
async function ofRun(
  system: System,
  program: Program,
  judge: RunJudge,
  seed: number,
  rounds: number,
): Promise<Difference | undefined> {
  let difference: Difference | undefined;
  for (const quietMilliseconds of [briefMilliseconds, longMilliseconds]) {
    const trial = await new Trial(system, program, { seed, rounds, quietMilliseconds }).execute();
    const cause = trial.outcome.problem?.cause;
    if (cause instanceof Refusal) throw cause;
    difference = await judge.differenceOf(trial);
    if (difference === undefined) return undefined;
    difference = { ...difference, text: `${difference.text.trimEnd()}\n${storyOf(trial)}` };
  }
  return difference;
}

function storyOf({ options, nodes, client, ending, calls, outcome }: Trial): string {
  const requests = calls.map(
    ({ self, request, givesUp }) => `${request} to ${self}${givesUp ? ' (gives up)' : ''}`,
  );
  return [
    `Rounds: ${options.rounds}. Nodes: ${JSON.stringify(nodes)}. Requests: ${requests.join(', ') || 'none'}.`,
    ...(client === undefined ? [] : [`Node n${client.name} does not listen.`]),
    `The end: ${ending.facts.text}`,
    ...outcome.schedule,
    ...outcome.output.slice(0, 10),
  ].join('\n');
}
