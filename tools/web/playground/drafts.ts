/** The user's projects in the browser's storage. Each has a key of its own, so opening one never overwrites another. */
import { projectIn } from './project.ts';
import type { Project } from './project.ts';

export interface Draft {
  readonly key: string;
  readonly project: Project;
  readonly savedUnixMilliseconds: number;
}

const prefix = 'mpcal-ts/draft/';

function draftAt(key: string): Draft | undefined {
  try {
    const data = JSON.parse(localStorage.getItem(key) ?? '') as Record<string, unknown>;
    const project = projectIn(data);
    return project && { key, project, savedUnixMilliseconds: Number(data['savedUnixMilliseconds']) };
  } catch {
    return undefined;
  }
}

/** The latest comes first. There are none if the browser forbids storage. */
export function storedDrafts(): readonly Draft[] {
  try {
    return Object.keys(localStorage)
      .flatMap((key) => (key.startsWith(prefix) ? (draftAt(key) ?? []) : []))
      .sort((a, b) => b.savedUnixMilliseconds - a.savedUnixMilliseconds);
  } catch {
    return [];
  }
}

/** The keys that this page has created. It writes to no others, so two tabs never overwrite each other. */
const ownKeys = new Set<string>();

/** Replaces `previous`, unless another tab has changed it. Throws if the storage is full or forbidden. */
export function saveDraft(project: Project, previous: Draft | undefined): Draft {
  const isOwn = previous !== undefined && ownKeys.has(previous.key);
  const key = isOwn ? previous.key : prefix + crypto.getRandomValues(new Uint32Array(2)).join('-');
  const savedUnixMilliseconds = Date.now();
  localStorage.setItem(key, JSON.stringify({ ...project, savedUnixMilliseconds }));
  ownKeys.add(key);
  const replaced = previous === undefined || isOwn ? undefined : draftAt(previous.key);
  if (replaced && replaced.savedUnixMilliseconds === previous?.savedUnixMilliseconds) deleteDraft(replaced);
  return { key, project, savedUnixMilliseconds };
}

export function deleteDraft({ key }: Draft): void {
  localStorage.removeItem(key);
}
