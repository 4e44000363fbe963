import { readFileSync, readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { ran } from '../../tools/web/playground/jobs.ts';

const folder = 'test/oracle/mpcal';
const text = (file: string): string => readFileSync(`${folder}/${file}`, 'utf8');

// These specs have procedures, choices in mapping macros, and plain processes.
test.each(readdirSync(folder).filter((file) => file.endsWith('.cfg')))(
  'the model follows the compiled code of %s, for the seeds 1 to 5',
  (file) => {
    const project = { spec: text(file.replace(/(?:_\w+)?\.cfg/, '.tla')), config: text(file), files: [] };
    for (let seed = 1; seed <= 5; seed++) {
      const { path, diagram } = ran(project, seed);
      expect(path.length).toBeGreaterThan(3);
      expect(path).toHaveLength(diagram.boxes.length);
    }
  },
);
