/** The SQL that creates a schema's tables and grants their use. Each `schema` is quoted already. */

/** A release that changes the tables raises this, and migrates the older ones. */
export const format = 1;

/** What an administrator prepares besides the common tables. */
export interface Preparation {
  /** Names for `node.instances`. */
  readonly instances?: readonly string[];
  /** The roles of nodes. */
  readonly writers?: readonly string[];
  /** The roles that run `mpcal-ts state` or queries. */
  readonly readers?: readonly string[];
}

const commonTables = (schema: string): string => `
    create table ${schema}.format as select ${format} as version;
    create table ${schema}.names (
      number integer generated always as identity primary key, kind text not null, name text collate "C" not null,
      secret uuid not null default gen_random_uuid(), incarnation text, origin text, location text, unique (kind, name));
    create table ${schema}.holders (number integer, shard integer, takeovers bigint not null, primary key (number, shard));
    create table ${schema}.entries (
      number integer, key bytea, digest bytea, rest bytea not null, value bytea not null,
      primary key (number, key, digest));
    create table ${schema}.counts (
      number integer, shard integer, status text, count bigint not null, primary key (number, shard, status));
    create table ${schema}.instances (
      name text not null, id text collate "C" not null, status text not null, label text not null, place text not null,
      time double precision, error text, program text, shard smallint not null, state bytea not null);`;

/**
 * Each name has a table of its own, and two of its indexes are partial. So a query has just one index to choose, however
 * stale the statistics are. The rows of a cohort agree in all that a list or a migration asks for. The label of a running
 * instance is left out, so its steps change no index.
 */
export const instanceTable = (schema: string, table: string, inherits: boolean): string => `
        create table ${table} (${inherits ? '' : `like ${schema}.instances,`}
          cohort text collate "C" generated always as (
            status || ' ' || coalesce('+' || program, '') || ' ' || case status when 'running' then '' else label end) stored,
          primary key (id)
        ) ${inherits ? `inherits (${schema}.instances)` : ''} with (fillfactor = 85);
        create index on ${table} (cohort, id) where cohort is not null;
        create index on ${table} (status, time, id) where time is not null`;

/**
 * Only the owner of a table may inherit from it, so this function runs as that role. It acts only on a row of `names`, and
 * so serves only those who may insert there. The type of its argument gives it the schema, which may have been renamed.
 */
const tableMaker = (schema: string): string => `
    create function ${schema}.create_instances(entry ${schema}.names) returns void
    language plpgsql security definer set search_path = pg_catalog, pg_temp as $function$
    declare
      home text := (select typnamespace::regnamespace from pg_type where oid = pg_typeof(entry));
      child text := home || '.instances_' || entry.number;
      kind text;
      given record;
    begin
      execute format('select kind from %s.names where number = $1', home) into kind using entry.number;
      if kind is distinct from 'instances' then raise 'no name of instances has the number %', entry.number; end if;
      execute format($table$${instanceTable('%1$s', '%2$s', true)}$table$, home, child);
      for given in select (aclexplode(relacl)).* from pg_class where oid = (home || '.instances')::regclass loop
        execute format('grant %s on %s to %s', given.privilege_type, child,
          coalesce(nullif(given.grantee, 0)::regrole::text, 'public'));
      end loop;
    end $function$;`;

/** Means the same whatever `standard_conforming_strings` is. */
function literal(text: string): string {
  return `${text.includes('\\') ? 'E' : ''}'${text.replace(/['\\]/g, '$&$&')}'`;
}

/** A reader does not get `names.secret`, with which it could send requests to the nodes. */
function grants(schema: string, role: string, mayWrite: boolean): string {
  const to = `"${role.replaceAll('"', '""')}"`;
  const rights = mayWrite ? 'select, insert, update, delete' : 'select';
  return `
  grant usage on schema ${schema} to ${to};
  if not has_schema_privilege(${literal(role)}, ${literal(schema)}::regnamespace, 'usage') then
    raise 'the owner of the schema must first grant its usage to %', ${literal(role)};
  end if;
  grant select on ${schema}.format to ${to};
  grant ${mayWrite ? 'select, insert, update' : 'select (number, kind, name)'} on ${schema}.names to ${to};
  grant ${rights} on ${['holders', 'entries', 'counts', 'instances'].map((table) => `${schema}.${table}`).join(', ')} to ${to};
  for child in select inhrelid from pg_inherits where inhparent = parent loop
    execute format('grant ${rights} on %s to %I', child, ${literal(role)});
  end loop;${mayWrite ? `\n  grant execute on function ${schema}.create_instances to ${to};` : ''}`;
}

function registration(schema: string, name: string): string {
  return `
  insert into ${schema}.names (kind, name) values ('instances', ${literal(name)}) on conflict do nothing;
  if found then
    perform ${schema}.create_instances(names) from ${schema}.names where kind = 'instances' and name = ${literal(name)};
  end if;`;
}

/** One statement that adds whatever is missing. It changes no stored data, so it can be repeated. */
export function preparationSql(
  schema: string,
  { instances = [], writers = [], readers = [] }: Preparation,
): string {
  const maker = literal(`${schema}.create_instances`);
  const additions = [
    ...writers.map((role) => grants(schema, role, true)),
    ...readers.map((role) => grants(schema, role, false)),
    ...instances.map((name) => registration(schema, name)),
  ];
  const body = `
declare
  parent regclass;
  child regclass;
  keeper regrole;
begin
  if to_regnamespace(${literal(schema)}) is null then create schema ${schema}; end if;
  if to_regclass(${literal(`${schema}.format`)}) is null then${commonTables(schema)}
  end if;
  if (select version from ${schema}.format) <> ${format} then raise 'the tables have another format. Upgrade mpcal-ts.'; end if;
  select oid, relowner into parent, keeper from pg_class where oid = ${literal(`${schema}.instances`)}::regclass;
  if not pg_has_role(keeper, 'usage') then raise 'the tables belong to the role %. Connect as that role.', keeper; end if;
  if to_regproc(${maker}) is null then${tableMaker(schema)}
    execute format('alter function %s owner to %s', ${maker}, keeper);
  end if;${additions.join('')}
end `;
  let tag = 'mpcal';
  while (body.includes(`$${tag}$`)) tag += '_';
  return `do $${tag}$${body}$${tag}$;\n`;
}
