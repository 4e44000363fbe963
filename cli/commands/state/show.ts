import { reasonOf } from '../../../runtime/kernel/errors.ts';
import { instanceStatuses } from '../../../runtime/node/instances/table.ts';
import type { InstanceStatus } from '../../../runtime/node/instances/table.ts';
import { withoutPasswords } from '../../failures.ts';
import type { Judge } from '../../launching/stored-state-judge.ts';
import { exitCode } from '../../terminal.ts';
import type { ExitCode, Terminal } from '../../terminal.ts';
import { countsText, detailFormat, jsonFormat, printable, tableFormat } from './formats.ts';
import type { Variables } from './formats.ts';
import type { StateArguments } from './arguments.ts';
import type { Group, Item } from './items.ts';
import { openSource } from './sources.ts';
import type { Source } from './sources.ts';
import { Tally } from './tally.ts';
import type { Untried } from './tally.ts';

const pageSize = 1000;
const mostUntriedShown = 5;

/** Resolves with a problem, if there is one. This file's copy of InputProblem would not be the program's. */
export async function show(
  query: StateArguments,
  judge: Judge | undefined,
  terminal: Terminal,
): Promise<ExitCode | string> {
  try {
    const source = await openSource(query, terminal.workingDirectory);
    try {
      if (judge !== undefined) return await tryOut(source, query, new Tally(judge), terminal);
      await (query.count ? count : list)(source, query, terminal);
    } finally {
      await source.close();
    }
    return exitCode.ok;
  } catch (error) {
    return printable(reasonOf(error));
  }
}

/** A misspelt name must not look like a name without instances. */
async function* groupsOf(source: Source, { name }: StateArguments): AsyncGenerator<Group> {
  const others: string[] = [];
  let isKnown = name === undefined;
  const isWanted = (own: string): boolean => {
    if (own === (name ?? own)) return (isKnown = true);
    if (others.length <= 10) others.push(others.length < 10 ? own : '...');
    return false;
  };
  for await (const group of source.groups()) if (isWanted(group.name)) yield group;
  if (!isKnown) for await (const variable of source.variables()) if (isWanted(variable.name)) return;
  if (!isKnown)
    throw new Error(
      `nothing is stored under the name ${name}${others.length > 0 ? `; there is ${others.join(', ')}` : ''}`,
    );
}

async function* pagesOf(group: Group, query: StateArguments, size = pageSize): AsyncGenerator<Item[]> {
  const { id, status, label } = query;
  if (id !== undefined) {
    const item = await group.get(id);
    if (item !== undefined && item.status === (status ?? item.status) && item.label === (label ?? item.label))
      yield [item];
    return;
  }
  for (let { after } = query; ;) {
    const page = await group.list({ status, label, after, limit: size });
    if (page.length > 0) yield page;
    if (page.length < size) return;
    after = page.at(-1)?.id;
  }
}

/** They have no status or label, and belong to no page. */
async function variablesOf(source: Source, query: StateArguments): Promise<Variables> {
  if ((query.status ?? query.label ?? query.after ?? query.limit) !== undefined) return [];
  const found: Variables[number][] = [];
  for await (const { name, read } of source.variables())
    if (name === (query.name ?? name) && name === (query.id ?? name)) found.push([name, await read()]);
  return found;
}

async function list(source: Source, query: StateArguments, terminal: Terminal): Promise<void> {
  const { id, json, limit = Infinity } = query;
  const format = json ? jsonFormat() : id === undefined ? tableFormat() : detailFormat();
  const write = terminal.stream ?? ((text: string) => (terminal.out(text), Promise.resolve(true)));
  let found: number = 0;
  let last: Item | undefined = undefined;
  // Items of several names share a page, so that their columns line up.
  const pending: Item[] = [];
  groups: for await (const group of groupsOf(source, query))
    for await (const page of pagesOf(group, query, Math.min(pageSize, limit - found + 1))) {
      pending.push(...page.slice(0, limit - found));
      last = pending.at(-1) ?? last;
      found += page.length;
      if (found > limit) break groups;
      if (pending.length >= pageSize && !(await write(format.page(pending.splice(0))))) return;
    }
  const variables = await variablesOf(source, query);
  found += variables.length;
  const place = withoutPasswords(query.source);
  const isFiltered = [query.name, query.status, query.label, query.after].some((one) => one !== undefined);
  const nothing = `${place} has no instance or durable archetype`;
  const filtered = isFiltered ? ' that matches the options' : '';
  if (found === 0 && id !== undefined) throw new Error(`${nothing} with the id ${id}${filtered}`);
  if (found > 0 || json) await write(format.page(pending) + format.end(found > limit, variables));
  else terminal.error(`${printable(nothing)}${filtered}.\n`);
  if (found > limit && !json)
    terminal.error(
      `${printable(`There are more. The last one shown is ${last?.name} ${last?.id}; see --name and --after.`)}\n`,
    );
}

async function count(source: Source, query: StateArguments, terminal: Terminal): Promise<void> {
  const all = new Map<string, Record<InstanceStatus, number>>();
  for await (const group of groupsOf(source, query)) {
    const counts = all.get(group.name) ?? { running: 0, waiting: 0, failed: 0, stopped: 0, finished: 0 };
    all.set(group.name, counts);
    if (query.label === undefined) {
      const found = await group.counts();
      for (const status of instanceStatuses) counts[status] += found[status] ?? 0;
    } else for await (const page of pagesOf(group, query)) for (const { status } of page) counts[status] += 1;
  }
  terminal.out(countsText(all, query.status, query.json));
}

async function tryOut(
  source: Source,
  query: StateArguments,
  tally: Tally,
  terminal: Terminal,
): Promise<ExitCode> {
  for await (const group of groupsOf(source, query))
    for await (const page of pagesOf(group, query)) for (const item of page) tally.add(item);
  if (tally.isEmpty) {
    const nothing = `${withoutPasswords(query.source)} has no instance or durable archetype to try`;
    if (query.id !== undefined) throw new Error(`${nothing} with the id ${query.id}`);
    // A misspelt label must not pass for a safe deployment.
    if (query.label !== undefined)
      throw new Error(`${nothing} at the label ${query.label}. Leave out --label to try them all.`);
    terminal.error(`${printable(nothing)}.\n`);
  }
  const chosen = query.name ?? query.id;
  // If the chosen name or id is that of a stored state, the user has not asked about any resource.
  const untried = chosen === undefined || tally.isEmpty ? await untriedIn(source, chosen) : undefined;
  terminal.out(tally.text(query.json, untried));
  if (untried !== undefined) {
    const names = untried.names.join(', ') + (untried.hasMore ? ' and more' : '');
    const text = `these stored resources were not tried: ${names}. Try a change of their variables with check --from`;
    terminal.error(`Note: ${printable(text)}\n`);
  }
  if (tally.isMigrateUnused)
    terminal.error(
      'Note: migrate never ran, because every stored state fits. Raise version to make it run\n',
    );
  return tally.hasFailures ? exitCode.safety : exitCode.ok;
}

/** Undefined if the source has no resource, or none of the chosen name. */
async function untriedIn(source: Source, chosen: string | undefined): Promise<Untried | undefined> {
  const names: string[] = [];
  for await (const name of source.resourceNames()) {
    if (chosen !== undefined && name !== chosen) continue;
    if (names.length === mostUntriedShown) return { names, hasMore: true };
    names.push(name);
  }
  return names.length === 0 ? undefined : { names, hasMore: false };
}
