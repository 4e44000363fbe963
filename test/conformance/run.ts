import { parseArgs } from 'node:util';
import { judgeBindings } from './bindings/judge.ts';
import { scenarios } from './bindings/scenarios.ts';
import { judgeEditedSpecs } from './edited-specs.ts';
import { unexpected, writePart } from './page.ts';

// `make conformance`. A run for one system only prints its verdicts, because the totals would be wrong.

const parts = { bindings: judgeBindings, specs: judgeEditedSpecs };

const { part, system } = parseArgs({
  options: { part: { type: 'string' }, system: { type: 'string' } },
}).values;

if (part !== undefined && !Object.hasOwn(parts, part))
  unexpected(`There is no part ${part}. Use one of ${Object.keys(parts).join(', ')}.`);
else if (system !== undefined && !Object.hasOwn(scenarios, system))
  unexpected(`There is no system ${system}. Use one of ${Object.keys(scenarios).join(', ')}.`);
else {
  for (const [name, judge] of Object.entries(parts)) {
    if (name !== (part ?? name)) continue;
    const text = await judge((one) => one === (system ?? one));
    if (system === undefined) writePart(text);
  }
}
