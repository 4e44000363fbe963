/** The position of an expression in the spec. Lines and columns start at 1. */
export interface Site {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly text: string;
}

export function site(file: string, line: number, column: number, text: string): Site {
  return { file, line, column, text };
}
