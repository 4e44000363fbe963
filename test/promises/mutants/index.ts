import { assumptionMutants } from './assumptions.ts';
import { checkerMutants } from './checker.ts';
import { crdtMutants } from './crdt.ts';
import { deadlinesMutants } from './deadlines.ts';
import { instancesMutants } from './instances.ts';
import { kernelMutants } from './kernel.ts';
import { launchMutants } from './launch.ts';
import { nestedMutants } from './nested.ts';
import { networkMutants } from './network.ts';
import { nodeMutants } from './node.ts';
import { storageToolMutants } from './storage-tools.ts';
import { packedMutants } from './packed.ts';
import { postgresMutants } from './postgres.ts';
import { successionMutants } from './succession.ts';
import { profileMutants } from './profile.ts';
import { raftkvsCallMutants } from './raftkvs-calls.ts';
import { raftkvsClientMutants } from './raftkvs-clients.ts';
import { raftkvsEtcdMutants } from './raftkvs-etcd.ts';
import { raftkvsServerMutants } from './raftkvs-servers.ts';
import { redeploymentMutants } from './redeployment.ts';
import { reductionMutants } from './reduction.ts';
import { resourcesMutants } from './resources.ts';
import { simulationMutants } from './simulation.ts';
import { validatorMutants } from './validator.ts';
import { verdictMutants } from './verdicts.ts';

const areas = {
  assumptions: assumptionMutants,
  checker: checkerMutants,
  crdt: crdtMutants,
  deadlines: deadlinesMutants,
  instances: instancesMutants,
  kernel: kernelMutants,
  launch: launchMutants,
  nested: nestedMutants,
  network: networkMutants,
  node: nodeMutants,
  packed: packedMutants,
  postgres: postgresMutants,
  succession: successionMutants,
  'storage-tools': storageToolMutants,
  profile: profileMutants,
  'raftkvs-calls': raftkvsCallMutants,
  'raftkvs-clients': raftkvsClientMutants,
  'raftkvs-etcd': raftkvsEtcdMutants,
  'raftkvs-servers': raftkvsServerMutants,
  redeployment: redeploymentMutants,
  reduction: reductionMutants,
  resources: resourcesMutants,
  simulation: simulationMutants,
  validator: validatorMutants,
  verdicts: verdictMutants,
};

export const codeMutants = Object.entries(areas).flatMap(([area, mutants]) =>
  mutants.map((mutant) => ({ ...mutant, area })),
);
