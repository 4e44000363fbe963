/**
 * Finds steps that rely on other processes in a way that the model grants, but a deployment may not. A process answers a
 * call that another has read from their shared endpoint. Or it waits to suspect an unfair peer, which may stay alive.
 */
import type { Value } from '../../../runtime/tla/index.ts';
import { fieldOf, isFunctionLike, sameValue } from '../../../runtime/tla/index.ts';
import { DID_NOT_RUN } from '../../model/branches.ts';
import type { ExecutableModel } from '../../model/executable-model.ts';
import type { ModelStep, State } from '../../model/index.ts';
import { sameState } from '../../model/index.ts';
import { elementsOf, servedBy } from '../../model/machine/callers.ts';
import { referencesOf } from '../../model/machine/references.ts';
import { UnfairPeers } from '../../model/unfair-peers.ts';
import type { Mapped } from '../../model/unfair-peers.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { Bound } from './bounds.ts';
import { boundsOf } from './bounds.ts';
import type { Lookout, Move, Position } from './scout.ts';
import { stepText, stepsOfArchetypes } from './scout.ts';

const MOST_SEARCHES = 24;
const MOST_STATES_OF_SEARCH = 300;

export class RelianceOnPeers implements Lookout {
  readonly bounds: readonly Bound[];
  private readonly model: ExecutableModel;
  /** The endpoints that several processes read, and the detectors of fair processes beside unfair ones. */
  private readonly endpoints: readonly Mapped[];
  private readonly detectors: readonly Mapped[];
  private readonly peers: UnfairPeers;
  private searches = 0;
  private answer: string | undefined;
  private suspicion: string | undefined;

  constructor(model: ExecutableModel) {
    const { layout, population, program, waiting } = model.parts;
    const endpoints = population.places.flatMap((place, process) => {
      const { references } = referencesOf(place, layout, program);
      return servedBy({ ...place, references }, layout).map(({ reference, parameter }) => ({
        process,
        slot: reference.slot,
        arity: parameter.arity,
      }));
    });
    this.model = model;
    this.bounds = boundsOf(model).filter(({ kind }) => kind === 'constraint');
    this.endpoints = endpoints.filter((one) =>
      endpoints.some((other) => other !== one && other.slot === one.slot),
    );
    this.peers = new UnfairPeers(model);
    this.detectors = waiting.checksProgress ? this.peers.detectors : [];
  }

  get isSatisfied(): boolean {
    return (
      (this.endpoints.length === 0 || this.answer !== undefined) &&
      (this.detectors.length === 0 || this.suspicion !== undefined)
    );
  }

  get notes(): readonly Note[] {
    return [
      ...(this.answer === undefined ? [] : [note('shared-endpoint', this.answer)]),
      ...(this.suspicion === undefined ? [] : [note('suspicion', this.suspicion)]),
    ];
  }

  trips(): readonly (readonly Bound[])[] {
    return [[]];
  }

  see({ state }: Position, moves: readonly Move[]): void {
    const { model } = this;
    const changing = moves.filter(({ next }) => !sameState(state, next));
    for (const step of stepsOfArchetypes(model, changing)) {
      if (changing.some((move) => move.step === step && this.answersAnother(state, move)))
        this.answer ??= `Assumed: ${stepText(model, step)} can answer a call that another process has read. Bind one endpoint to both, on one node, or that answer is dropped`;
      if (this.suspicion === undefined && this.needsSuspicion(state, step))
        this.suspicion = `Assumed: ${stepText(model, step)} comes to suspect an unfair process. It may wait for ever if that one stays alive. Make the peer fair to check that`;
    }
  }

  private answersAnother(state: State, { step, next }: Move): boolean {
    const { model } = this;
    const { process } = model.steps[step] as ModelStep;
    const self = model.processes[process]?.self as Value;
    const countIn = (at: State, { slot, arity }: Mapped): number =>
      elementsOf(model.valuesOf(at)[slot] as Value, arity)
        .flatMap(([, endpoint]) => elementsOf(isFunctionLike(endpoint) && (endpoint.get('open') ?? false), 1))
        .filter(([, holder]) => !sameValue(fieldOf(holder, 'at'), self)).length;
    return this.endpoints.some((one) => one.process === process && countIn(next, one) < countIn(state, one));
  }

  /** True if the step was not seen to run once its detectors are right about the unfair processes. */
  private needsSuspicion(state: State, step: number): boolean {
    const { model } = this;
    const own = this.detectors.filter(({ process }) => process === model.steps[step]?.process);
    if (own.length === 0 || this.searches >= MOST_SEARCHES) return false;
    const start = model.stateOf(this.peers.withRightDetectors(model.valuesOf(state), own));
    const states = new Map([[start.join(), start]]);
    let hasRun = false as boolean;
    for (const from of states.values()) {
      model.successors(from, (next, taken, branches) => {
        if (model.steps[taken]?.fault !== undefined || sameState(from, next)) return;
        hasRun ||= taken === step && branches !== DID_NOT_RUN;
        if (states.size < MOST_STATES_OF_SEARCH) states.set(next.join(), next.slice());
      });
      if (hasRun) return false;
      if (from === start) this.searches += 1;
    }
    return true;
  }
}
