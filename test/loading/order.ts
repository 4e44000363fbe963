/**
 * The tests of retained memory collect garbage again and again. A worker keeps all that it has loaded, so one collection takes
 * seconds towards the end of a run. These tests therefore run first, while the heaps are small.
 */
import { readFileSync } from 'node:fs';
import { BaseSequencer } from 'vitest/node';
import type { TestSpecification } from 'vitest/node';

export class MemoryTestsFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const collecting = sorted.filter(({ moduleId }) =>
      readFileSync(moduleId, 'utf8').includes("/retained-memory.ts'"),
    );
    return [...collecting, ...sorted.filter((file) => !collecting.includes(file))];
  }
}
