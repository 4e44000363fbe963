import { alarmActions, alarmTypes } from './messages.ts';
import type { ResponseHeader } from './messages.ts';
import type { Backend, Service } from './service.ts';
import { etcdError, ownError } from './statuses.ts';

/**
 * Clients choose features by this. Kubernetes serves lists from its cache from 3.5.13 on, because progress then follows
 * all earlier events. kubeadm refuses an etcd before 3.5.24.
 */
export const versions = { etcdserver: '3.5.24', etcdcluster: '3.5.0' };

/** A server answers these from its own knowledge, also without a leader. */
export function clusterService(backend: Backend): Service {
  const { server, gateway } = backend;
  /** A member that is down keeps the URL that it had. */
  const urls = new Map<string, string | undefined>();
  const headerAt = (revision = 1): ResponseHeader => {
    const former = server.localReads().formerStatus()?.revision ?? 1;
    return backend.header(Math.max(revision, former, backend.revision));
  };
  return {
    // Clients with a password go on after this error. Their certificate or token decides.
    Authenticate: { role: 'read', unary: () => Promise.reject(etcdError('authNotEnabled')) },
    AuthStatus: {
      role: 'read',
      unary: () => Promise.resolve({ header: headerAt(server.status().revision) }),
    },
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
          const peerUrls = [`tcp://${mailboxAddr}`];
          const clientUrls = url === undefined ? [] : [url];
          return { id, name: `server-${id}`, peerUrls, clientUrls, isLearner: !voters.includes(id) };
        });
        return { header: backend.header(0), members };
      },
    },
    Status: {
      role: 'read',
      unary: () => {
        const { leader, term, commitIndex, usedBytes, quotaBytes, isLearner, revision } = server.status();
        const former = server.localReads().formerStatus();
        // From 3.6 on, etcdctl divides by the size.
        const size = Math.max(1, former?.usedBytes ?? usedBytes);
        return Promise.resolve({
          header: headerAt(revision),
          version: versions.etcdserver,
          dbSize: size,
          dbSizeInUse: size,
          raftIndex: former?.index ?? commitIndex,
          raftAppliedIndex: former?.index ?? commitIndex,
          raftTerm: term,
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
        const { usedBytes, quotaBytes, revision } = server.status();
        const noSpace = { memberId: server.id, alarm: alarmTypes.indexOf('noSpace') };
        return Promise.resolve({
          header: headerAt(revision),
          alarms: usedBytes < quotaBytes ? [] : [noSpace],
        });
      },
    },
  };
}
