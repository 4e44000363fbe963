/** The settings that a program passes to `launch`. planning/settings.ts checks the same shape at run time. */
import type { PlainOperator } from '../kernel/config.ts';
import type { MPCalContext, MPCalContextConfig } from '../kernel/index.ts';
import type { HostParams } from '../node/binding/types.ts';
import type { DurableOptions, SystemNode } from '../node/index.ts';
import type { Plain } from '../tla/index.ts';

/** The generated function that creates a context of one archetype, such as `newAShop`. */
export type Factory = (bindings: never, ...configs: MPCalContextConfig[]) => MPCalContext;

/** Creates the resource of one parameter, once for each process, on its node. */
export interface ResourceMaker<Made = unknown> {
  create(process: {
    readonly node: SystemNode;
    readonly self: Plain;
    readonly constants: Readonly<Record<string, unknown>>;
  }): Made | Promise<Made>;
}

/** Paths, in which `{node}` stands for the name of the node. */
export type TlsFiles = Readonly<Partial<Record<'ca' | 'cert' | 'key', string>>>;

export interface NodeSettings {
  /** The ids of its processes, or the names of their declarations. Default: the process whose id is its name. */
  readonly processes?: readonly (string | number)[];
  /** The `host:port` at which peers reach it. Default: a free port on loopback. */
  readonly address?: string;
  /** Default: `address`. */
  readonly listen?: string;
  /** The `host:port` at which it answers failure detectors. */
  readonly monitor?: string;
  /** The ids of the mailboxes that it reads, where the spec does not tell. */
  readonly mailboxes?: readonly Plain[];
  readonly tls?: TlsFiles;
  /** These replace the `params` of its archetypes. */
  readonly params?: Readonly<Record<string, unknown>>;
}

/** With `subfolders`, each file system of the model gets its own folder in the directory. */
type WithSubfolders<Options> = Options extends { readonly directory: string }
  ? Options & { readonly subfolders?: boolean }
  : Options;

type Given<Params> = { readonly [Name in keyof Params]?: WithSubfolders<Params[Name]> | ResourceMaker };

/** The facts that the spec cannot know. A file of `--settings` has the same keys, and overrides these. */
export interface LaunchSettings<Factories extends Record<string, Factory> = Record<string, Factory>> {
  /** Plain data for each constant, and a function for each constant operator. */
  readonly constants?: Readonly<Record<string, Plain | PlainOperator>>;
  /** By the name of an archetype: whether it is `durable`, and its `params` as for `node.start`. */
  readonly archetypes?: {
    readonly [Name in keyof Factories]?: {
      readonly durable?: boolean | Omit<DurableOptions, 'name'>;
      readonly params?: Given<HostParams<Parameters<Factories[Name]>[0], 'start'>>;
    };
  };
  /** By the name of a node: its processes and its addresses. */
  readonly nodes?: Readonly<Record<string, NodeSettings>>;
  /** The claims with which the module was compiled. The module lacks their options, so they are repeated here. */
  readonly macros?: Readonly<Record<string, string | ({ readonly via: string } & Record<string, unknown>)>>;
  readonly tls?: TlsFiles;
  /** The folder that has a data directory for each node. */
  readonly data?: string;
  /**
   * Places that folder if `data` is not given. `true` puts it beside the program's package.json, and a path puts it in
   * that folder, relative to the package.json. Default: the current folder.
   */
  readonly dataInProject?: boolean | string;
  /** The program refuses to start without `--settings`, because its own constants are those of the model. */
  readonly needsSettings?: boolean;
  /** Assumptions, and parameters such as `AShop.net`, that are not compared with the check. */
  readonly waive?: readonly string[];
  /** The names of process declarations that do not run. */
  readonly leaveOut?: readonly string[];
  /** By the name of a node's directory, the stored things that the run need not resume, in the words of its refusal. */
  readonly leaveBehind?: Readonly<Record<string, readonly string[]>>;
  /** A text in a line or in the settings stands for the model value of its name, if the constants have one. */
  readonly keepModelValues?: boolean;
  /** The strings among the constants that the check had as model values. `ToString` writes them without quotes. */
  readonly standIns?: readonly string[];
  /**
   * The spec's records in which a field has the name of one of those, each as its list of fields, such as `from,s1`.
   */
  readonly standInRecords?: readonly string[];
  /**
   * Decides a text that could be a string or the marker of that name. With `true`, it is the string if its type allows
   * that, and is otherwise refused. By default it is the marker, with a warning.
   */
  readonly refuseAmbiguousTexts?: boolean;
}
