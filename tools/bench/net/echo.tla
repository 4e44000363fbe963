---- MODULE echo ----
EXTENDS Naturals
CONSTANT Requests
(*
--mpcal echo {
    archetype AClient(ref net[_])
    variables answered = 0;
    {
    ask:
        while (answered < Requests) {
            net["server"] := [from |-> self, number |-> answered + 1, text |-> "a request of an ordinary size"];
        receive:
            answered := net[self].number;
        };
    }

    archetype AServer(ref net[_])
    {
    serve:
        while (TRUE) {
            with (request = net[self]) {
                net[request.from] := [from |-> self, number |-> request.number, text |-> request.text];
            };
        };
    }
}
*)
====
