import { Session } from 'node:inspector';
import type { Profiler } from 'node:inspector';
import { setFlagsFromString } from 'node:v8';
import { afterAll, describe, expect, it } from 'vitest';
import { shapes } from '../../tools/bench/compiler/shapes.ts';
import type { Shape } from '../../tools/bench/compiler/shapes.ts';

/** Counts the compiler's work, because timings depend on the machine. */
class Counting {
  private readonly session = new Session();

  constructor() {
    this.session.connect();
    this.post('Profiler.enable');
    this.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  }

  /** The execution count of every compiler block since the last call, by file, function and offset. */
  take(): ReadonlyMap<string, number> {
    const { result } = this.post('Profiler.takePreciseCoverage') as Profiler.TakePreciseCoverageReturnType;
    const counts = new Map<string, number>();
    for (const { url, functions } of result) {
      const [, file] = /\/(compiler\/.*)$/.exec(url) ?? [];
      if (file === undefined || url.includes('/node_modules/') || url.includes('/bench/')) continue;
      for (const { functionName, ranges } of functions) {
        for (const { startOffset, count } of ranges) {
          const key = `${file} ${functionName} ${startOffset}`;
          counts.set(key, (counts.get(key) ?? 0) + count);
        }
      }
    }
    return counts;
  }

  stop(): void {
    this.session.disconnect();
  }

  /** The in-process inspector calls back synchronously. */
  private post(method: string, parameters?: object): unknown {
    let answer: unknown;
    this.session.post(method, parameters, (error, result) => {
      if (error !== null) throw error;
      answer = result;
    });
    return answer;
  }
}

// V8 does not count calls that it has optimised away.
setFlagsFromString('--no-opt');
const counting = new Counting();
// Modules loaded before counting starts are only partly counted.
const { analyze, compile, formatSpec, parseModule, pluscalOf, renderDiagnostics, resolveSpec, Source } =
  await import('../../compiler/index.ts');

const small = 15;
const large = 10 * small;
/** Allows a factor of ten, times the logarithm from a binary search or sort. Quadratic growth would give a hundred. */
const mostTimes = 30;
/** Allows quadratic growth, but nothing faster. */
const mostTimesOfSquare = 130;
/** Blocks that run at most this often per element are ignored. Some only start to run at a certain depth. */
const fewForEach = 60;

/** Runs all phases on a spec of the given size. */
function run(shape: Shape, size: number): ReadonlyMap<string, number> {
  const source = new Source('Long.tla', shape.text(size));
  const modules = shape.modules?.(size) ?? new Map<string, string>();
  const findModule = (name: string): InstanceType<typeof Source> | undefined => {
    const text = modules.get(name);
    return text === undefined ? undefined : new Source(`${name}.tla`, text);
  };
  counting.take();
  const { diagnostics } = compile(source, { fileName: 'Long.ts', findModule });
  // `compile` skips later phases after an error, so run them explicitly.
  analyze(resolveSpec(parseModule(source).value, { findModule }).value, { multipleWrites: true });
  renderDiagnostics(diagnostics, { color: false });
  pluscalOf(source, { findModule });
  formatSpec(source);
  return counting.take();
}

describe('every part of the compiler scales linearly with the spec', () => {
  afterAll(() => {
    counting.stop();
  });

  it.each(shapes.map((shape) => [shape.name, shape] as const))('%s', (_, shape) => {
    const most = shape.square === undefined ? mostTimes : mostTimesOfSquare;
    const few = run(shape, small);
    const many = run(shape, large);
    expect([...many.values()].some((count) => count >= large)).toBe(true);
    const steep = [...many]
      .map(([place, count]) => ({ place, from: few.get(place) ?? 0, to: count }))
      .filter(({ from, to }) => to > fewForEach * large && to > most * Math.max(from, 1));
    expect(steep).toEqual([]);
  });
});
