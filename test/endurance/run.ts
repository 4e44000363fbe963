/** Runs the subject that SUBJECT names, alone in this process. COUNT is the number of turnovers. */
import { endure } from './harness.ts';
import { report } from './report.ts';
import type { Subject } from './subject.ts';

/** This limit only ends a subject that hangs. */
const hangMinutes = 10;

const name = process.env['SUBJECT'] ?? '';
const seed = Number(process.env['SEED'] ?? 1);
const turnovers = Number(process.env['COUNT'] ?? 20);
const command = `make soak ONLY=endurance-${name} SEED=${seed} COUNT=${turnovers}`;

if (turnovers < 20) {
  console.error(
    `COUNT must be at least 20, since ${turnovers} turnovers cannot show that ${name} levels off.`,
  );
  process.exit(2);
}

process.on('uncaughtException', (error) => {
  console.error(error);
  console.error(`FAILED: ${name} did not run to its end.\nTo repeat it: ${command}`);
  process.exit(1);
});

const { start } = (await import(`./subjects/${name}.ts`)) as { start: Subject };
const hang = setTimeout(() => {
  throw new Error(`The start or a turnover has taken ${hangMinutes} minutes.`);
}, hangMinutes * 60_000).unref();
const outcome = await endure(start, seed, turnovers, () => hang.refresh());
console.log(report(name, outcome, command));
if (outcome.growing.length > 0) process.exitCode = 1;
