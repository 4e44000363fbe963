----------------------------------------------- MODULE RaftLevels ------------------------------------------------
(* Levels of features. Each server announces the level of its version, and drops entries that need a higher one. A
   leader knows only the announcements that it has heard since it started. So it logs the lowest level of all members,
   and later leaders rely on that for the members that are down.

   The cluster keeps its level in a session of its own. Every version since level 2 applies such an entry alike and
   passes the session on in snapshots, even if it knows nothing of levels. *)
EXTENDS RaftMembership

FirstLevel     == 2  \* configurations, sessions and snapshots; the level of a cluster that has logged none
KeysLevel      == 4  \* idempotency keys
HandOverLevel  == 4  \* TimeoutNow
RevisionsLevel == 5  \* revisions, batches, leases and watches
RecoveryLevel  == 6  \* Skip, and the votes of trusted learners

RenumberingLevel == 7  \* a Skip with the field `sure`, and the short scale of revisions

\* The holder of that session. No process has this id.
ClusterClient == 2147483647

\* The command of the entry at `index`. A later entry has a higher session number, so it replaces the level.
LevelCommand(level, index) == [Command(Members) EXCEPT !.session = index, !.idx = level]

LevelOf(xsm) == IF ClusterClient \in DOMAIN xsm.sessions THEN xsm.sessions[ClusterClient].idx ELSE FirstLevel

\* The level came with the first entry of the log, and has not changed since.
HasFoundingLevel(xsm) == ClusterClient \in DOMAIN xsm.sessions /\ xsm.sessions[ClusterClient].session = 1

\* The level of each server that has announced one. Earlier host programs give only the set of those with KeysLevel.
LevelsIn(versions) == IF "levels" \in DOMAIN versions THEN versions.levels ELSE [j \in versions.current |-> KeysLevel]

AnnouncedLevel(versions, server, assumed) ==
  IF server \in DOMAIN LevelsIn(versions) THEN LevelsIn(versions)[server] ELSE assumed

\* The lowest level of all members, if the silent ones have the level `assumed`.
CommonLevel(versions, members, assumed) ==
  Min({AnnouncedLevel(versions, j, assumed) : j \in {k \in DOMAIN members.servers : IsMember(members, k)}})

\* Models with other subjects override this, which saves states.
LevelMayChange == TRUE
==================================================================================================================
