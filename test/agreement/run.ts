/** `make random-systems`: lists every difference of COUNT systems from SEED on, and shrinks the first. */
import { Campaign, explain, resourcesOf } from './campaign.ts';
import { randomSystem } from './grammar/random-system.ts';

const first = Number(process.env['SEED'] ?? 1);
const count = Number(process.env['COUNT'] ?? 300);
const campaign = new Campaign();
for (let seed = first; seed < first + count; seed += 1) {
  const difference = await campaign.add(seed);
  if (difference !== undefined)
    console.log(`Seed ${seed}: ${difference.kind}, with ${resourcesOf(randomSystem(seed)).join(', ')}`);
}
console.log(campaign.summary());
const [found] = campaign.differences;
if (found !== undefined) {
  console.log(await explain(...found));
  process.exitCode = 1;
}
