/** The settings of `make test`, with the switch for mutations, and with the files in the order of the task. */
import type { TestUserConfig, ViteUserConfig } from 'vitest/config';
import type { TestSpecification } from 'vitest/node';
import config, { ordinaryProject } from '../../../vitest.config.ts';
import { MemoryTestsFirst } from '../../loading/order.ts';
import { taskOfThisRun } from './task.ts';

const { testFiles } = taskOfThisRun();

class GivenOrder extends MemoryTestsFirst {
  override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    if (testFiles === undefined) return super.sort(files);
    const place = ({ moduleId }: TestSpecification): number => testFiles.indexOf(moduleId);
    return Promise.resolve(files.toSorted((a, b) => place(a) - place(b)));
  }
}

const { projects: _, project: __, ...test } = config.test as TestUserConfig;

const campaignConfig: ViteUserConfig = {
  ...config,
  test: {
    ...test,
    ...ordinaryProject,
    include: [...(testFiles ?? ordinaryProject.include)],
    setupFiles: ['test/promises/random/switch.ts', ...ordinaryProject.setupFiles],
    sequence: { sequencer: GivenOrder, setupFiles: 'list' },
  },
};

export default campaignConfig;
