/** `make` runs this after a build, because a build compiles the spec, but cannot update its counterparts in TypeScript. */
import { fixedDigestOf, implementedDigest } from './fixed-parts.ts';
import { shippedSources } from './shipped-sources.ts';

const digest = fixedDigestOf(shippedSources());
if (digest !== implementedDigest)
  console.error(
    'warning: specs/raftkvs has changed in a part that systems/raftkvs has in TypeScript, so the programs do not follow that edit.\n' +
      `systems/raftkvs/module/fixed-parts.ts lists those parts. Change the TypeScript too, then set implementedDigest there to '${digest}'.`,
  );
