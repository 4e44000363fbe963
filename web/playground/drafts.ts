/** The user's projects in the browser's storage. Each has a key of its own, so opening one never overwrites another. */
import { isSameProject, projectIn } from './project.ts';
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

/** Replaces `previous`, unless another tab has changed it. Throws if the storage is full or forbidden. */
export function saveDraft(project: Project, previous: Draft | undefined): Draft {
  const stored = previous && draftAt(previous.key);
  const isOwn =
    previous !== undefined && (stored === undefined || isSameProject(stored.project, previous.project));
  const savedUnixMilliseconds = Date.now();
  const key = isOwn ? previous.key : `${prefix}${crypto.getRandomValues(new Uint32Array(2)).join('-')}`;
  localStorage.setItem(key, JSON.stringify({ ...project, savedUnixMilliseconds }));
  return { key, project, savedUnixMilliseconds };
}

export function deleteDraft({ key }: Draft): void {
  localStorage.removeItem(key);
}
