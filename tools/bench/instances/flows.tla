---- MODULE flows ----
EXTENDS Naturals, Resources

Month == 30 * 24 * 60 * 60 * 1000

(*
--mpcal flows {
  \* Answers each call with its total so far, until a month has passed.
  archetype ASleeper(ref api, ref clock, total)
    variables deadline = 0;
  {
    first: deadline := clock + Month;
    sleep: while (TRUE) {
      either {
        with (c = api) {
          total := total + c.request;
          api := [id |-> c.id, reply |-> total];
        };
      } or {
        await clock >= deadline;
        goto Done;
      };
    };
  }

  \* Passes a number through three tasks.
  archetype AWorkflow(ref work, number)
    variables steps = 0;
  {
    first: while (steps < 3) {
      work := number;
      take: with (result = work) {
        if (result.ok) {
          number := result.value;
          steps := steps + 1;
        };
      };
    };
  }

  \* The same, and its last section writes a row of the host's.
  archetype ABooking(ref work, ref rows, number)
    variables steps = 0;
  {
    first: while (steps < 3) {
      work := number;
      take: with (result = work) {
        if (result.ok) {
          number := result.value;
          steps := steps + 1;
        };
      };
    };
    book: rows := number;
  }
}
*)
====
