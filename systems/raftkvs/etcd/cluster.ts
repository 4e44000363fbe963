import { alarmActions, alarmTypes } from './messages.ts';
import type { Backend, Service } from './service.ts';
import { etcdError, ownError } from './statuses.ts';

/** Clients choose features by this. It is the release of etcd whose answers raftkvs gives. */
const etcdVersion = '3.4.23';

/** A server answers these from its own knowledge, also without a leader. */
export function clusterService(backend: Backend): Service {
  const { server, gateway } = backend;
  /** A member that is down keeps the URL that it had. */
  const urls = new Map<string, string | undefined>();
  return {
    MemberList: {
      role: 'read',
      unary: async () => {
        const own = server.description();
        for (const { id, cluster, members, etcdUrl } of [...(await gateway.descriptions()), own]) {
          const address = members.find((member) => member.id === id)?.mailboxAddr;
          if (cluster === own.cluster) urls.set(`${id} ${address}`, etcdUrl);
        }
        const { voters } = server.status();
        const members = own.members.map(({ id, mailboxAddr }) => {
          const url = urls.get(`${id} ${mailboxAddr}`);
          const [peerUrls, clientUrls] = [[`tcp://${mailboxAddr}`], url === undefined ? [] : [url]];
          return { id, name: `server-${id}`, peerUrls, clientUrls, isLearner: !voters.includes(id) };
        });
        return { header: backend.header(0), members };
      },
    },
    Status: {
      role: 'read',
      unary: () => {
        const { leader, term, commitIndex, usedBytes, quotaBytes, isLearner, revision = 1 } = server.status();
        // From 3.6 on, etcdctl divides by the size.
        const size = Math.max(1, usedBytes);
        return Promise.resolve({
          header: backend.header(revision),
          version: etcdVersion,
          ...{ dbSize: size, dbSizeInUse: size },
          ...{ raftIndex: commitIndex, raftAppliedIndex: commitIndex, raftTerm: term },
          leader: leader ?? 0,
          errors: [
            ...(leader === null ? [etcdError('noLeader').message] : []),
            ...(usedBytes < quotaBytes ? [] : [`memberID:${server.id} alarm:NOSPACE `]),
          ],
          isLearner,
        });
      },
    },
    Alarm: {
      role: 'read',
      unary: ({ action }) => {
        if (alarmActions[action] !== 'get')
          throw ownError('UNIMPLEMENTED', 'alarms can only be listed; NOSPACE ends when you delete keys');
        const { usedBytes, quotaBytes, revision = 1 } = server.status();
        const noSpace = { memberId: server.id, alarm: alarmTypes.indexOf('noSpace') };
        return Promise.resolve({
          header: backend.header(revision),
          alarms: usedBytes < quotaBytes ? [] : [noSpace],
        });
      },
    },
  };
}
