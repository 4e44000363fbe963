/** Steps and nested archetypes that use the same variables, in manual time. */
import * as rt from 'mpcal-ts/runtime';
import { archetypeOf, BLOCKED, DONE } from '../../kernel/archetypes.ts';
import type { Body } from '../../kernel/archetypes.ts';
import { setUp, spec } from '../../kernel/slow-world.ts';

/** Returns false if it blocks. */
export type Access = (iface: Parameters<Body>[0]) => boolean;

export function reads(resource: rt.Resource): Access {
  return (iface) => iface.read(resource) !== undefined;
}

export function copies(from: rt.Resource, to: rt.Resource): Access {
  return (iface) => {
    const value = iface.read(from);
    return value !== undefined && iface.write(to, value);
  };
}

export function raises(counter: rt.Resource): Access {
  return (iface) => {
    const count = iface.read(counter);
    return count !== undefined && iface.write(counter, (count as number) + 1);
  };
}

export const allTags = ['read_req', 'write_req', 'precommit_req', 'commit_req', 'abort_req'];

export interface Server {
  /** The time that each answer takes. */
  readonly milliseconds: number;
  /** The resource that the answers need. */
  readonly uses: rt.Resource;
  /** What they do with it. Default: they read it. */
  readonly access?: Access;
  /** The requests for which they do that. Default: all. */
  readonly tags?: readonly string[];
  /** The step of a further nested archetype, which loops. */
  readonly background?: Access | undefined;
}

export function setUpSharing() {
  const world = setUp();
  const { environment, scheduler, sleep } = world;

  /** A variable that a loop raises. */
  const newCounter = (milliseconds: number): rt.LocalSharedVariable => {
    const n = rt.newLocalSharedVariable(0);
    world.start(spec.newACount, { n, pace: rt.newElectionTimer(milliseconds, 0, environment) });
    return n;
  };

  /** A nested resource that acknowledges every request. */
  const newNested = (server: Server): rt.Resource => {
    const { milliseconds, uses, access = reads(uses), tags = allTags, background } = server;
    const late = rt.newInputChannel();
    const delayed = rt.newOutputChannel({
      consumer: (request) => void sleep(milliseconds).then(() => late.push(request)),
    });
    const loopOver = (step: Access): rt.MPCalContext => {
      const loop: Body = (iface) => (step(iface) ? 0 : BLOCKED);
      const archetype = archetypeOf('Server', { loop }, { refs: ['uses'] });
      return rt.newMPCalContext(1, archetype, rt.ensureArchetypeRefParam('uses', uses));
    };
    const factory: rt.NestedFactory = (requests, answers) => {
      const answer: Access = (iface) => {
        const request = iface.read(late);
        if (request === undefined) return false;
        const tag = rt.fieldOf(request, 'tpe') as string;
        if (tags.includes(tag) && !access(iface)) return false;
        return iface.write(answers, rt.toValue({ tpe: tag.replace('req', 'ack'), value: 0 }));
      };
      const serve: Access = (iface) => (iface.choose(0, 2) === 0 ? copies(requests, delayed) : answer)(iface);
      return [serve, ...(background === undefined ? [] : [background])].map(loopOver);
    };
    return rt.newNestedArchetype(factory, { scheduler });
  };

  /** Reads the file that the counter names. */
  const loads = (counter: rt.Resource, milliseconds: number): Access => {
    const files = world.slowFiles(milliseconds);
    return (iface) => {
      const count = iface.read(counter);
      return count !== undefined && iface.readAt(files, String(count)) !== undefined;
    };
  };

  /** Repeats a step until it has committed this many times. */
  const startStep = (accesses: readonly Access[], times = 3) =>
    world.startBody((iface, frame) => {
      if (!accesses.every((access) => access(iface))) return BLOCKED;
      frame.counter += 1;
      return frame.counter < times ? 0 : DONE;
    });

  return { ...world, newCounter, newNested, loads, startStep };
}
