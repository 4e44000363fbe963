/**
 * TLA+ fragments for the optional fields in the states of the module Resources. An empty field is left out of its
 * record, so that equal states are equal values.
 */

const tla = String.raw;

/** The sequence or function in an optional field. */
export const optional = (record: string, field: string): string =>
  tla`(IF "${field}" \in DOMAIN ${record} THEN ${record}.${field} ELSE <<>>)`;

/** The record without that field. */
export const without = (record: string, field: string): string =>
  tla`[field \in DOMAIN ${record} \ {"${field}"} |-> ${record}[field]]`;

/**
 * The values that a read may return. The field `arrived` is a sequence that decides the next reads. Without it, a read
 * chooses among `any`.
 */
export const offered = (any: string): string =>
  tla`IF "arrived" \in DOMAIN $variable THEN {Head($variable.arrived)} ELSE ${any}`;

/** The state after a read has taken what `offered` gave. */
export const taken = tla`(IF "arrived" \notin DOMAIN $variable THEN $variable
              ELSE IF Len($variable.arrived) > 1 THEN [$variable EXCEPT !.arrived = Tail(@)]
              ELSE ${without('$variable', 'arrived')})`;
