/** `make` runs this after a build, because a build compiles the spec, but cannot update its counterparts in TypeScript. */
import { fixedDigestOf, implementedDigest } from './fixed-parts.ts';
import { rulesDigestOf, shippedRulesDigests } from './rules-digest.ts';
import { shippedSources } from './shipped-sources.ts';

const sources = shippedSources();
const digest = fixedDigestOf(sources);
if (digest !== implementedDigest)
  console.error(
    'warning: specs/raftkvs has changed in a part that systems/raftkvs has in TypeScript, so the programs do not follow that edit.\n' +
      `systems/raftkvs/module/fixed-parts.ts lists those parts. Change the TypeScript too, then set implementedDigest there to '${digest}'.`,
  );

const rules = rulesDigestOf(sources);
if (!shippedRulesDigests.includes(rules))
  console.error(
    'warning: specs/raftkvs has changed in how it applies log entries, but servers of this build still call their rules shipped.\n' +
      `If earlier entries give the same data as before, add '${rules}' to shippedRulesDigests in systems/raftkvs/module/rules-digest.ts. ` +
      'Otherwise start a new cluster.',
  );
