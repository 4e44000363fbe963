import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';

/** The programs that the reader of each tutorial copies. */
const programs = {
  jobqueue: ['broker', 'worker'],
  orders: ['host', 'server', 'client', 'feed', 'books', 'provider'],
};

/** Writes them to dist/tutorials with the imports of a user's project, which has the compiled spec beside them. */
export function writeTutorialPrograms(): void {
  for (const [system, names] of Object.entries(programs)) {
    mkdirSync(`dist/tutorials/${system}`, { recursive: true });
    for (const name of names) {
      const text = readFileSync(`systems/${system}/${name}.ts`, 'utf8');
      const own = text.replaceAll(`'../../generated/${system}/`, "'./").replaceAll(".ts';", ".js';");
      writeFileSync(`dist/tutorials/${system}/${name}.ts`, own);
    }
  }
}
