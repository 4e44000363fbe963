import { describe, expect, it } from 'vitest';
import { explore } from '../../../checker/explore.ts';
import { IntList } from '../../../checker/liveness/int-list.ts';
import { OutOfMemory } from '../../../checker/search/index.ts';
import { GraphBuilder } from '../../../checker/search/graph-builder.ts';
import { describingOutOfMemory } from '../../../checker/search/memory.ts';
import { toyRecipe } from '../parallel/toy-recipe.ts';
import { namedToyModel } from '../toy-models.ts';

describe('running out of memory', () => {
  it('a failed allocation ends a search with OutOfMemory', async () => {
    const exploring = explore(namedToyModel(['greedy', 5, 1]), {
      order: 'breadth-first',
      maximumDepth: undefined,
      spill: undefined,
      workers: 1,
      recipe: toyRecipe('greedy', 5, 1),
      workerSpill: undefined,
      pool: undefined,
      keepGraph: true,
      signal: undefined,
      onProgress: undefined,
      checkpoint: undefined,
    });
    await expect(exploring).rejects.toThrow(OutOfMemory);
    await expect(exploring).rejects.toThrow('out of memory: the visited states');
  });

  it('other errors are not reported as OutOfMemory', async () => {
    const failing = describingOutOfMemory(
      () => 'states',
      () => {
        throw new RangeError('place 3 of 2');
      },
    );
    await expect(failing).rejects.toThrow(new RangeError('place 3 of 2'));
  });

  it('a graph with too many edges throws OutOfMemory', () => {
    const graph = new GraphBuilder(3);
    for (let state = 0; state < 5; state++) graph.addState([state], state === 0);
    graph.beginState();
    for (let target = 0; target < 3; target++) graph.addEdge(target, 0);
    expect(() => {
      graph.addEdge(3, 0);
    }).toThrow('out of memory: there are more than 3 steps between states');
  });

  it('a liveness check with too many steps throws OutOfMemory', () => {
    const list = new IntList(1500);
    for (let item = 0; item < 1500; item++) list.push(item);
    expect(list.at(1499)).toBe(1499);
    expect(() => {
      list.push(0);
    }).toThrow(OutOfMemory);
  });
});
