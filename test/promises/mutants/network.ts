import type { CodeMutant } from '../mutant.ts';

export const networkMutants: readonly CodeMutant[] = [
  {
    name: 'monitor-without-limit',
    promise: 'A monitor limits its connections.',
    file: 'runtime/net/monitor/server.ts',
    edit: [' || this.watchers.size >= this.connectionLimit', ''],
    caughtBy: [
      [
        'runtime/net/monitor.test.ts',
        'refuses connections beyond its limit, until it has dropped a silent one',
      ],
    ],
  },
  {
    name: 'own-message-before-sync',
    promise: 'Messages are sent only after the earlier durable changes are on disk.',
    file: 'runtime/resources/mailboxes/local-mailbox.ts',
    edit: ['scope.release(', '((run: () => void) => run())('],
    caughtBy: [
      [
        'runtime/resources/mailboxes/delivery.test.ts',
        'hold messages until earlier durable changes are synced',
      ],
    ],
  },
  {
    name: 'unreleased-uncounted',
    promise: 'Writers to a TCP mailbox block while it is full.',
    file: 'runtime/resources/mailboxes/local-mailbox.ts',
    edit: ['this.localMessages + this.unreleased', 'this.localMessages'],
    caughtBy: [
      [
        'runtime/resources/mailboxes/guarantees.test.ts',
        'count local messages that wait for a sync against the limits: %j',
      ],
    ],
  },
  {
    name: 'closed-loses-unreleased',
    promise: 'A reopened mailbox receives the messages that were sent in the meantime.',
    file: 'runtime/resources/mailboxes/local-mailbox.ts',
    edit: ['    if (this.closed) this.handOver();\n    this.wake();', '    this.wake();'],
    caughtBy: [
      [
        'runtime/resources/mailboxes/guarantees.test.ts',
        'give a reopened mailbox the message that waited for a sync when it closed',
      ],
    ],
  },
  {
    name: 'closed-loses-aborted',
    promise: 'A reopened mailbox receives the unread messages.',
    file: 'runtime/resources/mailboxes/local-mailbox.ts',
    edit: ['this.forget();\n    if (this.closed) this.handOver();', 'this.forget();'],
    caughtBy: [
      [
        'runtime/resources/mailboxes/guarantees.test.ts',
        'give a reopened mailbox the message that an aborted section had taken',
      ],
    ],
  },
  {
    name: 'ordinary-skips-disk',
    promise: 'Only urgent messages may skip the disk.',
    file: 'runtime/resources/mailboxes/mailboxes.ts',
    edit: ['this.newGroup(channelOptions);', 'this.newGroup(channelOptions, options.urgentSkipsDisk);'],
    caughtBy: [
      [
        'runtime/resources/mailboxes/relaxed.test.ts',
        'urgent messages skip the sync while urgentSkipsDisk returns true',
      ],
    ],
  },
  {
    name: 'readdress-keeps-urgent',
    promise: 'readdress makes later messages go to the new address.',
    file: 'runtime/resources/mailboxes/mailboxes.ts',
    edit: ['this.urgent.forget(id);', ''],
    caughtBy: [
      [
        'runtime/resources/mailboxes/guarantees.test.ts',
        'send urgent messages to the new address too after readdress',
      ],
    ],
  },
  {
    name: 'readdress-keeps-usual',
    promise: 'readdress makes later messages go to the new address.',
    file: 'runtime/resources/mailboxes/mailboxes.ts',
    edit: ['this.usual.forget(id);', ''],
    caughtBy: [
      [
        'runtime/resources/mailboxes/guarantees.test.ts',
        'call addressOf once for each id, and again after readdress',
      ],
    ],
  },
  {
    name: 'send-size-ignored',
    promise: 'sendChanSize limits the send buffer.',
    file: 'runtime/resources/mailboxes/mailboxes.ts',
    edit: ['options.sendChanSize ?? receiveChanSize', 'receiveChanSize'],
    caughtBy: [
      ['runtime/resources/mailboxes/guarantees.test.ts', 'block a writer once the send buffer is full: %j'],
    ],
  },
  {
    name: 'send-bytes-ignored',
    promise: 'sendChanBytes limits the send buffer.',
    file: 'runtime/resources/mailboxes/mailboxes.ts',
    edit: ['options.sendChanBytes ?? receiveChanBytes', 'receiveChanBytes'],
    caughtBy: [
      ['runtime/resources/mailboxes/guarantees.test.ts', 'block a writer once the send buffer is full: %j'],
    ],
  },
  {
    name: 'forget-option-ignored',
    promise: 'Queued messages are discarded after forgetAfterMilliseconds.',
    file: 'runtime/resources/mailboxes/mailboxes.ts',
    edit: ['      forgetAfterMilliseconds,\n      block', '      block'],
    caughtBy: [
      ['runtime/resources/mailboxes/guarantees.test.ts', 'keep the messages for an unreachable peer %s'],
    ],
  },
  {
    name: 'schema-unchecked',
    promise: 'A message is skipped if it does not fit the schema.',
    file: 'runtime/resources/mailboxes/mailboxes.ts',
    edit: ['if (problem !== undefined) throw problem;', ''],
    caughtBy: [
      [
        'runtime/resources/mailboxes/guarantees.test.ts',
        'skip a message that does not fit the schema, and report that at most once a minute',
      ],
    ],
  },
  {
    name: 'peer-not-given',
    promise: "isAcceptable gets the sender's name.",
    file: 'runtime/resources/mailboxes/mailboxes.ts',
    edit: ['isAcceptable(message, peer, features)', 'isAcceptable(message, undefined, features)'],
    caughtBy: [['runtime/net/tls/guarantees.test.ts', "give isAcceptable the sender's name"]],
  },
  {
    name: 'held-message-unchecked',
    promise: 'A message from X is refused unless the peer may act as X.',
    file: 'runtime/net/mailbox-slot.ts',
    edit: ['origin, peer: sender?.wire.peer });', 'origin });'],
    caughtBy: [
      [
        'runtime/net/tls/guarantees.test.ts',
        'check the sender of a message that arrived while they were closed',
      ],
    ],
  },
  {
    name: 'refusal-keeps-room',
    promise: 'Later messages still arrive after a rejected one.',
    file: 'runtime/net/mailbox-slot.ts',
    edit: ["    origin?.consumed(payload.length);\n    if (answer === 'full')", "    if (answer === 'full')"],
    caughtBy: [
      [
        'runtime/resources/mailboxes/guarantees.test.ts',
        'deliver later messages after more rejected ones than fit into the mailbox',
      ],
    ],
  },
  {
    name: 'refusal-always-warns',
    promise: 'A rejected message is reported at most once a minute.',
    file: 'runtime/net/mailbox-slot.ts',
    edit: ['if (now - this.warnedMilliseconds < warningIntervalMilliseconds) return;', ''],
    caughtBy: [
      [
        'runtime/resources/mailboxes/guarantees.test.ts',
        'skip a message that does not fit the schema, and report that at most once a minute',
      ],
    ],
  },
  {
    name: 'absent-bytes-free',
    promise: 'Unread messages from disconnected senders count against the others.',
    file: 'runtime/net/mailbox-slot.ts',
    edit: ['capacityBytes - this.absentBytes', 'capacityBytes'],
    caughtBy: [
      [
        'runtime/resources/mailboxes/guarantees.test.ts',
        'count the unread bytes of disconnected senders against the others',
      ],
    ],
  },
  {
    name: 'later-mailbox-unchecked',
    promise: 'A message to X leaves only to a peer that may act as X.',
    file: 'runtime/net/reliable/link.ts',
    edit: ['if (this.unopened.length > 0 && !this.isTrusted(wire)) return;', ''],
    caughtBy: [
      [
        'runtime/net/tls/guarantees.test.ts',
        'send nothing to a second id on a connection whose peer may act only as the first',
      ],
    ],
  },
  {
    name: 'closed-set-never-forgets',
    promise: 'After a set is closed, messages for an unreachable peer are kept for at most ten minutes.',
    file: 'runtime/net/reliable/link.ts',
    edit: [
      'this.users > 0 ? this.forgetAfterMilliseconds : forgetUnattendedMilliseconds',
      'this.forgetAfterMilliseconds',
    ],
    caughtBy: [
      ['runtime/resources/mailboxes/guarantees.test.ts', 'keep the messages for an unreachable peer %s'],
    ],
  },
  {
    name: 'open-set-forgets',
    promise: 'Every message to a TCP mailbox arrives, however long the peer is unreachable.',
    file: 'runtime/net/reliable/link.ts',
    edit: [
      'this.users > 0 ? this.forgetAfterMilliseconds : forgetUnattendedMilliseconds',
      'forgetUnattendedMilliseconds',
    ],
    caughtBy: [
      ['runtime/resources/mailboxes/guarantees.test.ts', 'keep the messages for an unreachable peer %s'],
    ],
  },
  {
    name: 'idle-sessions-unbounded',
    promise: 'A hub remembers at most 64 MiB of the channels of disconnected senders.',
    file: 'runtime/net/acceptor.ts',
    edit: [' && this.idleBytes <= idleLimitBytes', ''],
    caughtBy: [['runtime/net/hub.test.ts', 'remembers only 64 MiB of the channels of disconnected senders']],
  },
  {
    name: 'succession-any-peer',
    promise: 'No peer can end the connection of another.',
    file: 'runtime/net/recent-senders.ts',
    edit: ['[name, peer]', '[name]'],
    caughtBy: [
      ['runtime/net/relaxed/link.test.ts', 'only the same peer can supersede a connection of a relaxed link'],
    ],
  },
  {
    name: 'routes-unbounded',
    promise: 'Each connection can announce 4,096 mailboxes.',
    file: 'runtime/net/relaxed/routes.ts',
    edit: ['if (known.count >= routeLimit) return false;', ''],
    caughtBy: [['runtime/net/relaxed/routes.test.ts', 'a connection can announce 4,096 mailboxes']],
  },
  {
    name: 'backoff-option-ignored',
    promise: 'backoffMilliseconds is the longest pause between attempts to connect a relaxed link.',
    file: 'runtime/net/wire/dialer.ts',
    edit: [
      '(this.wasRefused ? undefined : this.context.backoffMilliseconds) ?? longestBackoffMilliseconds',
      'longestBackoffMilliseconds',
    ],
    caughtBy: [
      [
        'runtime/resources/mailboxes/guarantees.test.ts',
        'pause no longer than backoffMilliseconds between attempts to connect',
      ],
    ],
  },
  {
    name: 'frame-limit-of-ignored',
    promise: 'frameLimitOf gives a lower limit for the frames from one peer.',
    file: 'runtime/net/hub.ts',
    edit: ['      frameLimitOf,\n      backoff', '      backoff'],
    caughtBy: [
      ['runtime/net/tls/guarantees.test.ts', 'loses its connection at a frame above its frameLimitOf'],
    ],
  },
  {
    name: 'features-of-any-peer',
    promise: 'Only a peer that may act as an id counts as its process.',
    file: 'runtime/net/hub.ts',
    edit: ['this.context.routes.get(id, false, admits)', 'this.context.routes.get(id, false)'],
    caughtBy: [
      [
        'runtime/net/tls/guarantees.test.ts',
        'take the features of an id only from a peer that may act as it',
      ],
    ],
  },
  {
    name: 'own-unread-lost',
    promise: 'A reopened mailbox receives the unread messages.',
    file: 'runtime/net/hub.ts',
    edit: ['this.directory.takeBack(id, unread);', 'slot.takeBack(unread);'],
    caughtBy: [
      [
        'runtime/resources/mailboxes/guarantees.test.ts',
        'give a reopened mailbox the unread messages of its own process',
      ],
    ],
  },
  {
    name: 'token-keeps-hosts',
    promise: 'A caller with a token has the name of that token.',
    file: 'runtime/net/tls/authenticator.ts',
    edit: ['isToken ? undefined : certificate', 'certificate'],
    caughtBy: [
      [
        'runtime/net/tls/guarantees.test.ts',
        'with a token has its name, and acts as no address of its certificate',
      ],
    ],
  },
  {
    name: 'any-answer-admits',
    promise: 'A peer may act as an id only if mayActAs says so.',
    file: 'runtime/net/tls/authenticator.ts',
    edit: ['mayActAs(peer, fromValue(id)) === true', 'mayActAs(peer, fromValue(id)) !== false'],
    caughtBy: [
      [
        'runtime/net/tls/guarantees.test.ts',
        'may act as the id that is its name, unless mayActAs replaces that rule',
      ],
    ],
  },
  {
    name: 'name-prefix-admits',
    promise: 'A peer may act as an id if its name is that id.',
    file: 'runtime/net/tls/authenticator.ts',
    edit: [
      "name === (typeof id === 'string' ? id : toTlaString(id))",
      "(typeof id === 'string' ? id : toTlaString(id)).startsWith(name)",
    ],
    caughtBy: [
      [
        'runtime/net/tls/guarantees.test.ts',
        'may act as the id that is its name, unless mayActAs replaces that rule',
      ],
    ],
  },
  {
    name: 'dialled-peer-unreviewed',
    promise: "A connection ends when the peer's certificate expires.",
    file: 'runtime/net/tls/transport.ts',
    edit: ["user.review = this.reviewer(socket, '', identity);", ''],
    caughtBy: [
      [
        'runtime/net/tls/guarantees.test.ts',
        'that we have dialled loses its connection when its certificate expires',
      ],
    ],
  },
  {
    name: 'prefer-never-warns',
    promise: 'A process that accepts plain TCP beyond loopback warns.',
    file: 'runtime/net/tls/transport.ts',
    edit: ["options.mode === 'allow' || options.mode === 'prefer';", "options.mode === 'allow';"],
    caughtBy: [
      ['runtime/net/tls/guarantees.test.ts', 'listening beyond loopback in the mode %s gives %i warnings'],
    ],
  },
  {
    name: 'lobby-drops-quiet-host',
    promise: 'The oldest connection from the host with the most is closed.',
    file: 'runtime/net/tls/lobby.ts',
    edit: ['counts.get(visitor.host) === most', 'most > 0'],
    caughtBy: [
      [
        'runtime/net/tls/guarantees.test.ts',
        'too many connections that have not authenticated displace the oldest of the host with the most',
      ],
    ],
  },
  {
    name: 'expiry-warning-late',
    promise: "A process warns in the last tenth of its certificate's life.",
    file: 'runtime/net/tls/reloader.ts',
    edit: ['(end - start) / 10', '(end - start) / 20'],
    caughtBy: [
      ['runtime/net/tls/guarantees.test.ts', 'a certificate with %i of its 100 days left causes %i warnings'],
    ],
  },
  {
    name: 'relaxed-local-blocks',
    promise: 'Writers to relaxed mailboxes do not block.',
    file: 'runtime/resources/mailboxes/local-mailbox.ts',
    edit: ['!this.dropsOverflow && isFull', 'isFull'],
    caughtBy: [
      ['runtime/resources/mailboxes/guarantees.test.ts', 'do not block a writer whose own mailbox is full'],
    ],
  },
  {
    name: 'flood-takes-all-room',
    promise: 'A full relaxed mailbox takes a message from a sender that has less than its share.',
    file: 'runtime/resources/mailboxes/local-mailbox.ts',
    edit: ['const overfillFactor = 2;', 'const overfillFactor = 1;'],
    caughtBy: [['runtime/resources/mailboxes/shares.test.ts', 'takes the share of %s']],
  },
  {
    name: 'node-is-one-sender',
    promise: 'Each process of a node has its own share of a relaxed mailbox.',
    file: 'runtime/resources/mailboxes/remote-mailbox.ts',
    edit: ['this.writer = attempt.identity;', ''],
    caughtBy: [['runtime/node/busy-senders.test.ts', 'a flood leaves room for a process beside it, on %s']],
  },
  {
    name: 'flood-empties-send-buffer',
    promise: 'A relaxed send buffer that overflows spares the messages of a quiet sender.',
    file: 'runtime/net/relaxed/send-queue.ts',
    edit: ['this.isQuiet(message.lane) && this.reserveIsOpen', 'false'],
    caughtBy: [
      [
        'runtime/resources/mailboxes/shares.test.ts',
        'spares the older messages of a quiet sender, and keeps the order',
      ],
    ],
  },
  {
    name: 'reserve-takes-the-link',
    promise: 'The reserve of a relaxed send buffer takes at most half of a saturated link.',
    file: 'runtime/net/relaxed/send-queue.ts',
    edit: ['if (this.owedBytes > 0) return false;', ''],
    caughtBy: [
      [
        'runtime/net/relaxed/send-queue.test.ts',
        'a broadcast that saturates the link leaves room for a busy lane',
      ],
    ],
  },
  {
    name: 'reader-waits-for-itself',
    promise: 'A reader may put back the messages that it has taken from senders of its node.',
    file: 'runtime/resources/mailboxes/local-mailbox.ts',
    edit: [' && this.returnableBy(attempt) === 0', ''],
    caughtBy: [
      [
        'runtime/resources/mailboxes/back-pressure.test.ts',
        'lets a reader put back the messages whose places another local sender has filled',
      ],
    ],
  },
  {
    name: 'issuer-by-name-only',
    promise: 'A new certificate must have a valid chain to ca.',
    file: 'runtime/net/tls/authorities.ts',
    edit: ['&& certificate.verify(issuer.publicKey)', ''],
    caughtBy: [['runtime/net/tls/certificates.test.ts', 'is not adopted if it %s']],
  },
  {
    name: 'tls-tickets',
    promise: 'Every connection checks the certificate of its peer.',
    file: 'runtime/net/tls/credentials.ts',
    edit: ['secureOptions: constants.SSL_OP_NO_TICKET', 'secureOptions: 0'],
    caughtBy: [
      [
        'runtime/net/tls/https.test.ts',
        'an HTTPS server resumes no session, and closes its connections when an authority is removed',
      ],
    ],
  },
  {
    name: 'first-name-counts',
    promise: 'Exactly one name in a certificate must fit tls.names.',
    file: 'systems/raftkvs/config/certificate-names.ts',
    edit: ['new Set(names).size === 1', 'names.length > 0'],
    caughtBy: [['systems/raftkvs/roles.test.ts', 'exactly one name in a certificate must fit tls.names: %j']],
  },
  {
    name: 'tls-old-version',
    promise: 'Connections use TLS 1.3.',
    file: 'runtime/net/tls/transport.ts',
    edit: ["const minVersion = 'TLSv1.3';", "const minVersion = 'TLSv1.2';"],
    caughtBy: [['runtime/net/tls/guarantees.test.ts', 'a listener refuses TLS before version 1.3']],
  },
  {
    name: 'refused-peer-heard',
    promise: 'A refused peer delivers nothing.',
    file: 'runtime/net/tls/connection.ts',
    edit: [' && this.refusal === undefined', ''],
    caughtBy: [
      [
        'runtime/net/tls/greeting.test.ts',
        'the greeting of %s may be cut anywhere, and decides on the bytes behind it',
      ],
    ],
  },
  {
    name: 'own-message-overtakes',
    promise: 'TCP mailboxes deliver in commit order.',
    file: 'runtime/resources/mailboxes/local-mailbox.ts',
    edit: ['this.unreleased > 0 ? undefined : ', ''],
    caughtBy: [
      [
        'agreement/found.test.ts',
        'a message to the own mailbox does not overtake one that waits for the disk',
      ],
    ],
  },
  {
    name: 'restart-cause-ignored',
    promise: 'A TCP message that is sent after its receiver has restarted arrives.',
    file: 'runtime/net/lives/known-lives.ts',
    edit: ['if (this.knewOf(successor, moment)) return true;', ''],
    caughtBy: [
      [
        'runtime/net/lives/receiver-restart.test.ts',
        'repeats an answer that the new life has caused through a %s relay, beside %i other lives',
      ],
    ],
  },
  {
    name: 'restart-age-ignored',
    promise: 'A TCP message that is sent after its receiver has restarted arrives.',
    file: 'runtime/net/lives/known-lives.ts',
    edit: ['life.ageMilliseconds * (1 - driftShare)', '0'],
    caughtBy: [
      [
        'runtime/net/lives/receiver-restart.test.ts',
        'repeats the messages written after the restart, and none that the old life may have read',
      ],
    ],
  },
  {
    name: 'own-life-crowded-out',
    promise: 'A TCP message that is sent after its receiver has restarted arrives.',
    file: 'runtime/net/lives/known-lives.ts',
    edit: ['if (count > 0 || this', 'if (count >= 0 || this'],
    caughtBy: [
      [
        'runtime/net/lives/receiver-restart.test.ts',
        'repeats an answer that the new life has caused through a %s relay, beside %i other lives',
      ],
    ],
  },
  {
    name: 'sleep-overlooked',
    promise: 'No message goes to both lives of its receiver.',
    file: 'runtime/net/lives/known-lives.ts',
    edit: ['later.unixMilliseconds - moment.unixMilliseconds', '0'],
    caughtBy: [
      [
        'runtime/net/lives/receiver-restart.test.ts',
        'repeats nothing that it wrote before its own machine slept',
      ],
    ],
  },
  {
    name: 'suspension-overlooked',
    promise: 'No message goes to both lives of its receiver.',
    file: 'runtime/net/lives/known-lives.ts',
    edit: ['return later + 1 - earliest;', 'return 0;'],
    caughtBy: [
      [
        'runtime/net/lives/receiver-restart.test.ts',
        'repeats nothing that it wrote before all its clocks stood still for %i ms',
      ],
    ],
  },
  {
    name: 'overlap-overlooked',
    promise: 'No message goes to both lives of its receiver.',
    file: 'runtime/net/reliable/link.ts',
    edit: ['answered !== undefined && lives.seemsStarted(successor, answered)', 'answered === undefined'],
    caughtBy: [
      [
        'runtime/net/lives/receiver-restart.test.ts',
        'repeats nothing if the old process has answered beside its successor',
      ],
    ],
  },
  {
    name: 'late-hello-ends-session',
    promise: 'A TCP message that was sent after the restart of its receiver arrives.',
    file: 'runtime/net/reliable/session.ts',
    edit: [' || link === this.formerLink', ''],
    caughtBy: [['runtime/net/hub.test.ts', 'keeps a session in use at a late hello with the link id %j']],
  },
  {
    name: 'stale-welcome-repeated',
    promise: 'A TCP message that was sent after the restart of its receiver arrives.',
    file: 'runtime/net/reliable/session.ts',
    edit: ['this.channels.size > 0', 'true'],
    caughtBy: [
      [
        'runtime/net/lives/receiver-restart.test.ts',
        'repeats them too if an outage had swallowed the first welcome of the old life',
      ],
    ],
  },
  {
    name: 'late-hello-wins',
    promise: 'A TCP message from a restarted sender arrives.',
    file: 'runtime/net/acceptor.ts',
    edit: ['duplex.serial < known.serial', 'duplex.serial < 0'],
    caughtBy: [
      ['runtime/net/lives/sender-restart.test.ts', 'do not end the reliable session of the new life'],
    ],
  },
  {
    name: 'lives-by-arrival',
    promise: 'No message arrives behind one from a later life of its sender.',
    file: 'runtime/net/lives/latest-lives.ts',
    edit: ['serial < sender.serial', 'serial < 0'],
    caughtBy: [
      [
        'runtime/net/lives/sender-restart.test.ts',
        'are dropped if they are the first that the old life has sent',
      ],
    ],
  },
  {
    name: 'node-without-name',
    promise: 'No message arrives behind one from a later life of its sender.',
    file: 'runtime/node/open-node.ts',
    edit: ['incarnation !== undefined) hub', 'incarnation === null) hub'],
    caughtBy: [
      [
        'runtime/net/lives/sender-restart.test.ts',
        'a node without an address is recognised by its data or its name, and not by its id',
      ],
    ],
  },
  {
    name: 'reconnect-drops-messages',
    promise: 'A broken connection of TCP mailboxes is reopened without loss.',
    file: 'runtime/net/reliable/link.ts',
    edit: [
      'this.dialer.established();\n    this.acknowledge(delivered);',
      'this.dialer.established();\n    this.acknowledge(this.nextNumber - 1);',
    ],
    caughtBy: [['agreement/found.test.ts', 'no TCP message is lost when its connection breaks']],
  },
  {
    name: 'waiting-client-never-redials',
    promise: 'A message that a server keeps sending reaches a client without an address.',
    file: 'runtime/net/relaxed/link.ts',
    edit: ['this.isOnlyWayBack && this.expectations > 0', 'false'],
    caughtBy: [
      [
        'runtime/resources/mailboxes/reconnection.test.ts',
        'gets a repeated message from a server that has restarted',
      ],
    ],
  },
  {
    name: 'named-senders-not-dialled',
    promise: 'A server in connectTo reaches a client that has not sent to it.',
    file: 'runtime/node/binding/makers.ts',
    edit: ['set.addSenders(connectTo)', 'set.addSenders([])'],
    caughtBy: [
      [
        'runtime/node/unreachable-mailboxes.test.ts',
        'lets a late server send first, if the %s creates the mailboxes',
      ],
    ],
  },
  {
    name: 'restarted-client-unwarned',
    promise: 'A node that stores its state and does not listen warns unless it has connectTo.',
    file: 'runtime/node/binding/unreachable-mailboxes.ts',
    edit: ['if (start.hasStorage)', 'if (false)'],
    caughtBy: [
      ['runtime/node/unreachable-mailboxes.test.ts', 'warns once that a step may wait for ever, because %s'],
    ],
  },
  {
    name: 'redial-outlives-wait',
    promise: 'Only a waiting step keeps a disconnected client alive.',
    file: 'runtime/net/relaxed/reply-connections.ts',
    edit: ['else dialer.cancelRedial();', ''],
    caughtBy: [
      ['runtime/resources/mailboxes/reconnection.test.ts', 'leaves no timer after the end of its %s'],
    ],
  },
  {
    name: 'redial-delays-sender',
    promise: 'A failed redial does not cause a message to be dropped.',
    file: 'runtime/net/wire/dialer.ts',
    edit: ['if (!this.isRedialling) this.backoff', 'this.backoff'],
    caughtBy: [
      [
        'runtime/resources/mailboxes/reconnection.test.ts',
        'sends at once after failed redials (blocking: %s)',
      ],
    ],
  },
];
