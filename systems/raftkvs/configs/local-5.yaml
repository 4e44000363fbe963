# 5 servers on this machine. Durations have a unit: 150ms, 2s, 1m30s.
numServers: 5
numClients: 5
debug: false # true: one log line per message

# Term, vote and log survive a restart; server N keeps them in <dataDir>/server-N.
persist: true
dataDir: data/local-5

# A snapshot replaces most of the log once it has this many entries.
# snapshotEntries: 20000

# Writes are refused once the data have this size. The default is a fifth of the server's heap.
# quota: 800MB

# The changes that are kept for watches and for reads of earlier revisions.
# history: 32MB

# A client retries an unanswered request after this time, possibly at another server.
clientRequestTimeout: 1500ms

# The failure detector polls each server's monitor, so that clients abandon a dead leader quickly. A silent monitor gets
# the longer of timeout and leaderElection.timeout.
fd:
  pullInterval: 400ms
  timeout: 100ms

mailboxes:
  receiveChanSize: 10000
  # The time to connect, and the time that a peer may stay silent. A shorter one counts as 1s.
  dialTimeout: 1s
  writeTimeout: 1s

# A follower that hears nothing stands for election after timeout + random up to timeoutOffset. On a dedicated machine,
# 150ms is enough. On a busy machine, a server may wait that long for a core.
leaderElection:
  timeout: 400ms
  timeoutOffset: 400ms

# Heartbeats of a leader; entries are sent at once. Must be less than leaderElection.timeout.
appendEntriesSendInterval: 150ms

# Mutual TLS, and the roles of clients. docs/hosting/security.md explains them, and how to make the files.
# tls: { ca: certs/ca.pem, cert: 'certs/server-{id}.pem', key: 'certs/server-{id}.key', mode: require }
# access: { certificates: { operator: admin, app: write } }

servers:
  1:
    mailboxAddr: 127.0.0.1:8001
    monitorAddr: 127.0.0.1:9001
  2:
    mailboxAddr: 127.0.0.1:8002
    monitorAddr: 127.0.0.1:9002
  3:
    mailboxAddr: 127.0.0.1:8003
    monitorAddr: 127.0.0.1:9003
  4:
    mailboxAddr: 127.0.0.1:8004
    monitorAddr: 127.0.0.1:9004
  5:
    mailboxAddr: 127.0.0.1:8005
    monitorAddr: 127.0.0.1:9005

# Servers that join later go under addedServers, in the same form. numServers never changes.

# Clients need an entry only to use -clientId.
# One process may run several clients at once: they share an address when written as a range.
clients:
  1:
    mailboxAddr: 127.0.0.1:10001
  2-5:
    mailboxAddr: 127.0.0.1:10002
