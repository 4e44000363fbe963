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

/** Stands between the archetypes and the resource of the parameter `name`: for tests that disturb what they do. */
export type Interpose = (name: string, resource: Resource) => Resource;

/** `AServer.net` gives `net`. */
function shortName(qualified: string): string {
  return qualified.slice(qualified.indexOf('.') + 1);
}

/** Binds the parameters of one archetype of a server to the resources that `serverParameters` gives. */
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
 * The contexts of one server, one for each of its archetypes but the crasher: outside a model, crashes come by themselves.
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
