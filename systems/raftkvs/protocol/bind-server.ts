import {
  ensureArchetypeRefParam,
  ensureArchetypeValueParam,
  ensureMPCalContextConfigs,
  newMPCalContext,
} from 'mpcal-ts/runtime';
import type { MPCalArchetype, MPCalContext, MPCalContextConfig, Resource } from 'mpcal-ts/runtime';
import {
  AServer,
  AServerAdvanceCommitIndex,
  AServerAppendEntries,
  AServerBecomeLeader,
  AServerJoin,
  AServerReconfigure,
  AServerRequestVote,
  AServerTakeSnapshot,
} from '../../../generated/raftkvs/raftkvs.ts';
import type { NodeIds } from './node-ids.ts';

/** Wraps the resource bound to parameter `name`, so that tests can inject delays and faults. */
export type Interpose = (name: string, resource: Resource) => Resource;

/** Turns `AServer.net` into `net`. */
function shortName(qualified: string): string {
  return qualified.slice(qualified.indexOf('.') + 1);
}

/** Binds an archetype's parameters to the resources from `serverParameters`. */
export function boundParameters(
  archetype: MPCalArchetype,
  server: number,
  parameters: ReadonlyMap<string, Resource>,
): MPCalContextConfig {
  return ensureMPCalContextConfigs(
    ensureArchetypeValueParam('srvId', server),
    ...archetype.requiredRefParams.map((qualified) => {
      const resource = parameters.get(qualified) ?? parameters.get(shortName(qualified));
      if (resource === undefined) throw new Error(`no resource for the parameter ${qualified}`);
      return ensureArchetypeRefParam(shortName(qualified), resource);
    }),
  );
}

/**
 * Creates a context for each server archetype except the crasher, which only models need.
 * @param shared Constants, scheduler and store.
 */
export function bindServer(
  ids: NodeIds,
  server: number,
  parameters: ReadonlyMap<string, Resource>,
  shared: MPCalContextConfig,
  interpose: Interpose = (_name, resource) => resource,
): readonly MPCalContext[] {
  const bound = new Map(
    [...parameters].map(([name, resource]) => [name, interpose(shortName(name), resource)] as const),
  );
  const context = (self: number, archetype: MPCalArchetype): MPCalContext =>
    newMPCalContext(self, archetype, shared, boundParameters(archetype, server, bound));
  return [
    context(server, AServer),
    context(ids.requestVote(server), AServerRequestVote),
    context(ids.appendEntries(server), AServerAppendEntries),
    context(ids.advanceCommitIndex(server), AServerAdvanceCommitIndex),
    context(ids.becomeLeader(server), AServerBecomeLeader),
    context(ids.reconfigure(server), AServerReconfigure),
    context(ids.takeSnapshot(server), AServerTakeSnapshot),
    context(ids.join(server), AServerJoin),
  ];
}
