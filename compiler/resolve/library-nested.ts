/**
 * The part of the module Resources that models the user of a nested archetype. It sends the requests that the outer
 * archetype's sections could cause. See library-resources.ts.
 */
import { taken } from './library-fields.ts';

const tla = String.raw;

const tags = ['READ', 'WRITE', 'PRECOMMIT', 'COMMIT', 'ABORT']
  .flatMap((name) => [`${name}_REQ`, `${name}_ACK`])
  .concat('ABORTED');

/**
 * `asked` has the open request, if there is one. `status` says which requests may follow. `section` has the accesses of
 * the open transaction, and `committed` those of each earlier one.
 */
export const nestedModel = {
  definitions: tla`${tags.map((tag) => `${tag} == "${tag.toLowerCase()}"`).join('\n')}
NewNested(values, most) ==
  [values |-> values, left |-> most, status |-> "idle", asked |-> <<>>, section |-> <<>>, committed |-> <<>>]`,

  operators: tla`LOCAL Nested_Restart(nested, crash) ==
  Becomes(nested, [NoneArrived(nested) EXCEPT !.status = "idle", !.asked = <<>>, !.section = <<>>], crash)
\* A request depends on the answers before it, so only one can wait.
LOCAL Nested_Refused(nested, accesses) ==
  IF accesses[1].kind = "read" THEN WithArrived(nested, <<accesses[1].value>>) ELSE {}
LOCAL Nested_Validate(nested, access) ==
  IF access.kind = "write" THEN {nested}
  ELSE {[nested EXCEPT !.left = 1, !.values = IF "value" \in DOMAIN access.value THEN {access.value.value} ELSE {}]}`,

  macros: tla`mapping macro Nested {
    read {
      await $variable.asked = <<>>;
      with (request \in IF "arrived" \in DOMAIN $variable THEN {Head($variable.arrived)} ELSE
                        (IF $variable.status \in {"idle", "open"} /\ $variable.left > 0
                         THEN {[tpe |-> "read_req"]} \cup [tpe : {"write_req"}, value : $variable.values] ELSE {})
                        \cup [tpe : CASE $variable.status = "idle" -> {}
                                      [] $variable.status = "open" -> {"precommit_req", "abort_req"}
                                      [] $variable.status = "prepared" -> {"commit_req", "abort_req"}
                                      [] $variable.status = "refused" -> {"abort_req"}]) {
        $variable := [${taken} EXCEPT !.asked = <<request>>,
                                       !.left = IF request.tpe \in {"read_req", "write_req"} THEN @ - 1 ELSE @];
        yield request;
      }
    }
    write {
      await Assert($variable.asked # <<>>, "No request awaits an answer.");
      with (request = $variable.asked[1], answered = [$variable EXCEPT !.asked = <<>>]) {
        await Assert(<<request.tpe, $value.tpe>> \in
                       {<<"read_req", "read_ack">>, <<"write_req", "write_ack">>, <<"precommit_req", "precommit_ack">>,
                        <<"commit_req", "commit_ack">>, <<"abort_req", "abort_ack">>}
                       \cup ({"read_req", "write_req", "precommit_req"} \X {"aborted"}),
                     "The protocol does not allow this answer to the open request.");
        yield CASE $value.tpe = "read_ack" ->
                     [answered EXCEPT !.status = "open", !.section = Append(@, [kind |-> "read", value |-> $value.value])]
                [] $value.tpe = "write_ack" ->
                     [answered EXCEPT !.status = "open", !.section = Append(@, [kind |-> "write", value |-> request.value])]
                [] $value.tpe = "precommit_ack" -> [answered EXCEPT !.status = "prepared"]
                [] $value.tpe = "aborted" -> [answered EXCEPT !.status = "refused"]
                [] $value.tpe = "abort_ack" -> [answered EXCEPT !.status = "idle", !.section = <<>>]
                [] $value.tpe = "commit_ack" ->
                     [answered EXCEPT !.status = "idle", !.section = <<>>, !.committed = Append(@, answered.section)];
      }
    }
  }`,
};
