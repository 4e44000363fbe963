/** The texts in the editors. The spec and its configuration take their file names from the spec's module header. */
export interface Project {
  readonly spec: string;
  readonly config: string;
  /** Further modules and logs, with their file names. */
  readonly files: readonly (readonly [name: string, text: string])[];
}

export function moduleName({ spec }: Pick<Project, 'spec'>): string {
  return /(?<!-)-{4,}[ \t]*MODULE\s+(\w+)/.exec(spec)?.[1] ?? 'Spec';
}

/** File names appear in URIs and in the comments of generated code, so they must be plain. */
export function isFileName(name: unknown): boolean {
  return typeof name === 'string' && /^\w[\w.-]{0,99}$/.test(name);
}

/** Takes a project from a link or from storage. Returns undefined if it has another shape. */
export function projectIn(data: unknown): Project | undefined {
  const { spec, config, files } = Object(data) as Record<string, unknown>;
  if (typeof spec !== 'string' || typeof config !== 'string' || !Array.isArray(files)) return undefined;
  const isFile = (file: unknown): file is [string, string] =>
    Array.isArray(file) && isFileName(file[0]) && typeof file[1] === 'string';
  return files.every(isFile) ? { spec, config, files: [...new Map(files)] } : undefined;
}

export function isSameProject(a: Project, b: Project): boolean {
  return a.spec === b.spec && a.config === b.config && JSON.stringify(a.files) === JSON.stringify(b.files);
}
