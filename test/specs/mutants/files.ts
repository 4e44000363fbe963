import { edited, specText, wholeSpec } from '../compiled-spec.ts';
import { cartMutants } from './cart.ts';
import { counterMutants } from './counter.ts';
import { dqueueMutants } from './dqueue.ts';
import { gossipMutants } from './gossip.ts';
import { handoverMutants } from './handover.ts';
import { jobqueueMutants } from './jobqueue.ts';
import { leaselockMutants } from './leaselock.ts';
import { locksvcMutants } from './locksvc.ts';
import type { SpecMutant } from './mutant.ts';
import { ordersMutants } from './orders.ts';
import { pbstoreMutants } from './pbstore.ts';
import { raftkvsMutants } from './raftkvs.ts';
import { raftstoreMutants } from './raftstore.ts';
import { replicationMutants } from './replication.ts';

export const systems: Readonly<Record<string, readonly SpecMutant[]>> = {
  cart: cartMutants,
  counter: counterMutants,
  dqueue: dqueueMutants,
  gossip: gossipMutants,
  handover: handoverMutants,
  jobqueue: jobqueueMutants,
  leaselock: leaselockMutants,
  locksvc: locksvcMutants,
  orders: ordersMutants,
  pbstore: pbstoreMutants,
  raftkvs: raftkvsMutants,
  raftstore: raftstoreMutants,
  replication: replicationMutants,
};

export interface MutantFile {
  /** Relative to specs/<system>/mutants/. */
  readonly name: string;
  readonly text: string;
}

/** The files of every mutant of a system. */
export function mutantFiles(system: string, mutants: readonly SpecMutant[]): readonly MutantFile[] {
  const spec = wholeSpec(system);
  return mutants.flatMap((mutant) => [
    { name: `${mutant.name}.tla`, text: mutantSpec(system, spec, mutant) },
    { name: `${mutant.name}.cfg`, text: mutantConfig(system, mutant) },
  ]);
}

function mutantSpec(system: string, spec: string, { name, defect, edits }: SpecMutant): string {
  const renamed = edited(spec, `MODULE ${system} -`, `MODULE ${name} -`);
  const text = edits.reduce((result, [find, replace]) => edited(result, find, replace), renamed);
  return `A defect planted in ${system}.tla by test/specs/mutants: ${defect}.\n\n${text}`;
}

function mutantConfig(system: string, mutant: SpecMutant): string {
  const model = specText(`${system}/models/${mutant.model}`);
  const [, ...lines] = model.split('\n');
  let text = lines.join('\n');
  for (const [name, value] of Object.entries(mutant.constants ?? {})) {
    const wanted = new RegExp(`\\b${name} = .*`);
    if (!wanted.test(text)) throw new Error(`${mutant.model} has no constant ${name}`);
    text = text.replace(wanted, `${name} = ${value}`);
  }
  if (mutant.properties !== undefined) {
    const kept = text.replace(/^(INVARIANTS?|PROPERT(Y|IES))\b(.*\n([ \t]+.*\n)*)/gm, '');
    text = `${kept.trimEnd()}\n${mutant.properties}\n`;
  }
  return `\\* Finds the defect of ${mutant.name}.tla: ${mutant.defect}.\n${text}`;
}
