/** Compiles and runs a project. It needs neither a page nor a worker. Mistakes in the spec are thrown as errors. */
import { transform } from 'sucrase';
import { Source, SpecProblem, memorySurroundings, prepareModel } from '../../../checker/browser.ts';
import type { SpecTexts } from '../../../checker/browser.ts';
import { runCompiled } from '../../../checker/compiled-run/index.ts';
import { diagramOfTrace } from '../../../checker/diagram/index.ts';
import { Walker } from '../../../checker/session/index.ts';
import { traceOf } from '../../../checker/trace/index.ts';
import { compile } from '../../../compiler/index.ts';
import type { PhaseResult } from '../../../compiler/index.ts';
import type { Compiled, Ran } from './messages.ts';
import { moduleName } from './project.ts';
import type { Project } from './project.ts';

const mostSteps = 500;
const mostPrintedLines = 1000;

export function textsOf(project: Project): SpecTexts {
  const files = new Map(project.files);
  return {
    source: new Source(`${moduleName(project)}.tla`, project.spec),
    config: new Source(`${moduleName(project)}.cfg`, project.config),
    findModule: (module) => {
      const text = files.get(`${module}.tla`);
      return text === undefined ? undefined : new Source(`${module}.tla`, text);
    },
    surroundings: memorySurroundings(files),
  };
}

function taken<T>({ value, diagnostics }: PhaseResult<T | undefined>): T {
  if (value === undefined) throw new SpecProblem(diagnostics.filter(({ severity }) => severity === 'error'));
  return value;
}

export function compiled(project: Project): Compiled {
  const { source, findModule } = textsOf(project);
  const options = { findModule, fileName: `${moduleName(project)}.ts`, checksSyntax: false };
  return { kind: 'compiled', typescript: taken(compile(source, options)).typescript };
}

/** Runs the same text that `compiled` gives, without its types. It has the spec's words only in strings and comments. */
export function ran(project: Project, seed: number): Ran {
  const texts = textsOf(project);
  const { model } = taken(prepareModel(texts));
  if (!model.steps.some(({ isOfArchetype }) => isOfArchetype))
    throw new Error(
      'Only Modular PlusCal compiles to code that runs, and this spec has no instance of an archetype. Use Explore to step through it.',
    );
  const { code } = transform(compiled(project).typescript, {
    transforms: ['typescript', 'imports'],
    disableESTransforms: true,
  });
  const printed: [number, string][] = [];
  const { path, message, isViolation } = runCompiled(model, {
    seed,
    mostSteps,
    load(runtime) {
      const exports = {};
      new Function('require', 'exports', code)(() => ({ ...runtime, __esModule: true }), exports);
      return exports;
    },
    onPrint(line, steps) {
      if (printed.length < mostPrintedLines) printed.push([steps, line]);
      else printed[mostPrintedLines] ??= [steps, 'Further output is not shown.'];
    },
  });
  if (path === undefined) throw new Error(message);
  const trace = traceOf(model, path, { result: isViolation ? 'error' : 'walk', violated: undefined });
  const diagram = { ...diagramOfTrace(trace, message, texts), verdict: '' };
  return { kind: 'ran', diagram, path: new Walker(model).routeOf(path), printed, message, isViolation };
}
