---- MODULE jobqueue ----
\* A broker stores jobs and leases them to workers. If a worker does not report
\* before its lease ends, the job goes to another one. So each job runs at least
\* once, and gets exactly one outcome.
EXTENDS Naturals, Sequences, TLC, Resources
CONSTANTS Workers, JobIds, MostCalls, LeaseTime, EndOfTime

Broker == "broker"

Request == [op: {"submit"}, id: STRING, payload: STRING]
      \cup [op: {"status"}, id: STRING]
Status == [state: {"unknown", "waiting", "running"}]
     \cup [state: {"done"}, output: STRING]
     \cup [state: {"failed"}, error: STRING]

Job == [id: STRING, payload: STRING]
Output == STRING
ToBroker == [type: {"claim"}, from: STRING]
       \cup [type: {"report"}, id: STRING, result: Results(Output)]

\* @reads ABroker.api: Calls(Request)
\* @writes ABroker.api: Replies(Status)
\* @reads ABroker.net: ToBroker
\* @writes ABroker.net: Job
\* @values ABroker.leaseTime: Nat
\* @reads AWorker.net: Job
\* @writes AWorker.net: ToBroker
\* @writes AWorker.work: Job
\* @reads AWorker.work: Results(Output)

Waiting == [state |-> "waiting"]
Running == [state |-> "running"]
Outcome(result) ==
  IF result.ok THEN [state |-> "done", output |-> result.value]
               ELSE [state |-> "failed", error |-> result.error]

StatusIn(jobs, id) ==
  IF id \in DOMAIN jobs THEN jobs[id].status ELSE [state |-> "unknown"]

(*
--mpcal jobqueue {
  \* @values ABroker.jobs: [STRING -> [payload: STRING, status: Status]]
  \* @values ABroker.queue: Seq(STRING)
  \* @values ABroker.leases: SUBSET [id: STRING, until: Nat]
  archetype ABroker(ref api, ref net[_], ref clock, leaseTime)
    variables jobs = <<>>,    \* the payload and the status of each job, by id
              queue = <<>>,   \* the ids of the waiting jobs, the oldest first
              leases = {};    \* the running jobs, and when their leases end
  {
    serve: while (TRUE) {
      \* @fair
      either {
        \* Submitting an id again changes nothing, so a caller may retry.
        with (c = api, id = c.request.id) {
          if (c.request.op = "submit" /\ id \notin DOMAIN jobs) {
            jobs := jobs @@ (id :> [payload |-> c.request.payload, status |-> Waiting]);
            queue := Append(queue, id);
          };
          api := [id |-> c.id, reply |-> StatusIn(jobs, id)];
        };
      } or {
        with (m = net[self]) {
          if (m.type = "claim") {
            if (queue # <<>>) {
              with (id = Head(queue)) {
                net[m.from] := [id |-> id, payload |-> jobs[id].payload];
                jobs[id].status := Running;
                queue := Tail(queue);
                leases := leases \cup {[id |-> id, until |-> clock + leaseTime]};
              };
            };
          } else if (StatusIn(jobs, m.id) = Running) {
            jobs[m.id].status := Outcome(m.result);
            leases := {lease \in leases : lease.id # m.id};
          } else if (StatusIn(jobs, m.id) = Waiting) {
            \* The report is late, but it saves running the job again.
            jobs[m.id].status := Outcome(m.result);
            queue := SelectSeq(queue, LAMBDA id : id # m.id);
          };
        };
      } or {
        with (lease \in leases) {
          await clock >= lease.until;
          jobs[lease.id].status := Waiting;
          queue := Append(queue, lease.id);
          leases := leases \ {lease};
        };
      };
    };
  }

  archetype AWorker(ref net[_], ref work, ref timeout)
    variables id = "";
  {
    claim: while (TRUE) {
      net[Broker] := [type |-> "claim", from |-> self];
      timeout := FALSE;
    receive:
      \* @fair
      either {
        with (job = net[self]) { id := job.id; work := job; };
      } or {
        \* The queue is empty, a message was lost, or the broker is down.
        await timeout;
        goto claim;
      };
    report:
      net[Broker] := [type |-> "report", id |-> id, result |-> work];
      id := "";
    };
  }

  variables
    calls = NewEndpoint([op: {"submit"}, id: JobIds, payload: {"p"}], MostCalls);
    network = NewBoundedMailboxes({Broker} \cup Workers, 1);
    time = NewClock(EndOfTime);

  fair process (TheBroker = Broker) ==
    instance ABroker(ref calls, ref network[_], ref time, LeaseTime)
    mapping calls via Endpoint
    mapping network[_] via RelaxedMailbox
    mapping time via Clock;

  fair process (Worker \in Workers) ==
    instance AWorker(ref network[_], NewTask({Ok("r"), Failed("e")}), NewTimer)
    mapping network[_] via RelaxedMailbox
    mapping @2 via Task
    mapping @3 via Timer;
}
*)

IsFinished(status) == status.state \in {"done", "failed"}

\* Once a caller has an answer, the broker never forgets the job.
NoJobLost ==
  \A c \in AnsweredCalls(calls) : c.request.op = "submit" => c.request.id \in DOMAIN jobs

\* Each unfinished job is either in the queue or leased, and only once.
NoJobStranded ==
  \A job \in DOMAIN jobs :
    /\ Len(SelectSeq(queue, LAMBDA one : one = job)) = IF jobs[job].status = Waiting THEN 1 ELSE 0
    /\ (\E lease \in leases : lease.id = job) <=> jobs[job].status = Running

OutcomesAreFinal ==
  [][\A job \in DOMAIN jobs :
       IsFinished(jobs[job].status) => StatusIn(jobs', job) = jobs[job].status]_jobs

WaitingJobsRun ==
  \A job \in JobIds : StatusIn(jobs, job) = Waiting ~> StatusIn(jobs, job) # Waiting

\* The model's time stops at EndOfTime, so later leases cannot end.
LeasesEnd ==
  \A lease \in [id: JobIds, until: LeaseTime..EndOfTime] : lease \in leases ~> lease \notin leases
====
