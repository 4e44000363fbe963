import { expect, it } from 'vitest';
import { Source, check } from '../../../compiler/internals.ts';

function codes(body: string, macro = 'TcpMailbox', units = ''): readonly string[] {
  const text = `---- MODULE Spec ----
EXTENDS Resources
CONSTANT Initial
(* --mpcal Spec {
  mapping macro Queue { read { with (v = Head($variable)) { $variable := Tail($variable); yield v } } write { yield $value } }
  ${units}
  archetype A(ref net[_]) variables i = 1; { a: ${body} }
  variables network = Initial;
  process (One = 1) == instance A(ref network[_]) mapping @1[_] via ${macro};
} *)
====`;
  const { diagnostics } = check(new Source('Spec.tla', text), { findModule: () => undefined });
  return diagnostics.map(({ code }) => code).filter((code) => code !== 'MP901' && code !== 'MP919');
}

const twice = 'if (net[self].ok) { print net[self].value }';

it.each<[string, string?, string?]>([
  ...['RelaxedMailbox', 'Channel', 'InputChannel', 'Endpoint', 'Task', 'Queue'].map(
    (macro): [string, string] => [twice, macro],
  ),
  ['await net[i] > 0; print net[i]'],
  ['if (net[i] = 1) { skip } else if (net[i] = 2) { skip }'],
  ['net[i] := [id |-> net[i].id, reply |-> net[i].request]', 'Endpoint'],
  ['Show(net[i])', 'Channel', 'macro Show(m) { print m.a + m.b }'],
  ['call P(ref net[_])', 'Channel', `procedure P(ref net[_]) { p: ${twice}; return }`],
])('two reads that seem to mean one value get a warning: %s (%s)', (...parts) => {
  expect(codes(...parts)).toEqual(['MP920']);
});

it.each<[string, string?]>([
  [twice, 'Persistent'],
  ['print net[i] + net[i]'],
  ['with (m = net[i], n = net[i]) { print m.a + n.b }'],
  ['print net[1].a + net[2].b'],
  ['print net[i].a; i := 2; print net[i].b'],
  ['print net[i].a; b: print net[i].b'],
  ['either { print net[i].a } or { print net[i].b }'],
  ['print net[i].a;\n\\* mpcal-ts-allow MP920\nprint net[i].b'],
])('other reads get no warning: %s', (...parts) => {
  expect(codes(...parts)).toEqual([]);
});
