/** The operators of the community module SVG that need text processing or fractions. The others are written in TLA+. */
import { asInteger, asString } from '../coerce.ts';
import { fail } from '../errors.ts';
import { makeRecordFromObject } from '../functions/function-literals.ts';
import { applyFunction, domain, fieldOf } from '../functions/operators.ts';
import type { Site } from '../site.ts';
import type { Value } from '../value.ts';
import { valuesOf } from './functions.ts';

/** `SVGElemToString(e)`. An underscore in the name of an attribute stands for a hyphen. */
export function svgElementToString(element: Value, at?: Site): string {
  const name = asString(fieldOf(element, 'name', at), at);
  const given = fieldOf(element, 'attrs', at);
  const attributes = domain(given, at)
    .toArray(at)
    .map(
      (key) => ` ${asString(key, at).replaceAll('_', '-')}='${asString(applyFunction(given, key, at), at)}'`,
    );
  const text = asString(fieldOf(element, 'innerText', at), at)
    .replaceAll('<<', '&lt;&lt;')
    .replaceAll('>>', '&gt;&gt;');
  const children = valuesOf(fieldOf(element, 'children', at), at).map((child) =>
    svgElementToString(child, at),
  );
  return `<${name}${attributes.join('')}>${text}${children.join('')}</${name}>`;
}

/** A point whose coordinates are rounded towards zero. */
function pointAt(coordinate: (axis: 'x' | 'y') => number): Value {
  return makeRecordFromObject({ x: Math.trunc(coordinate('x')) + 0, y: Math.trunc(coordinate('y')) + 0 });
}

function asDivisor(v: Value, operator: string, at?: Site): number {
  return asInteger(v, at) || fail('division-by-zero', `The last argument of ${operator} is {0}`, [v], at);
}

/** `NodeOfRingNetwork(x, y, r, n, m)`: the nth of m points on a circle. */
export function nodeOfRingNetwork(x: Value, y: Value, radius: Value, n: Value, m: Value, at?: Site): Value {
  const angle = ((2 * Math.PI) / asDivisor(m, 'NodeOfRingNetwork', at)) * asInteger(n, at);
  const r = asInteger(radius, at);
  return pointAt((axis) =>
    axis === 'x' ? asInteger(x, at) + r * Math.cos(angle) : asInteger(y, at) + r * Math.sin(angle),
  );
}

/** `PointOnLine(from, to, n)`: the point after one nth of the way. */
export function pointOnLine(from: Value, to: Value, n: Value, at?: Site): Value {
  return pointAt((axis) => {
    const start = asInteger(fieldOf(from, axis, at), at);
    return start + (asInteger(fieldOf(to, axis, at), at) - start) / asDivisor(n, 'PointOnLine', at);
  });
}
