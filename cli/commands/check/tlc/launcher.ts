import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { code } from './messages.ts';

export const launcherName = 'MpcalTlc.java';

/** If this Java property is true, the launcher listens only on 127.0.0.1. */
export const loopbackProperty = 'mpcal.loopback';

/**
 * Starts the processes of TLC's distributed mode, and closes the gaps of its coordinator. Java compiles it on the fly.
 * `make test-tlc` runs it.
 */
const program = `import java.io.*;
import java.lang.reflect.*;
import java.net.*;
import java.nio.file.Files;
import java.rmi.Naming;
import java.rmi.Remote;
import java.rmi.RemoteException;
import java.rmi.server.*;
import java.util.Arrays;
import java.util.concurrent.*;
import tlc2.TLCGlobals;
import tlc2.output.*;
import tlc2.tool.TLCState;
import tlc2.tool.WorkerException;
import tlc2.tool.distributed.*;
import tlc2.tool.distributed.fp.NonDistributedFPSetManager;
import tlc2.tool.fp.*;
import util.ToolIO;

public class MpcalTlc {
  public static void main(String[] args) throws Throwable {
    if (Boolean.getBoolean("${loopbackProperty}")) listenOnLoopback();
    String[] rest = Arrays.copyOfRange(args, 1, args.length);
    if (args[0].equals("worker")) {
      TLCWorker.main(rest);
      return;
    }
    try {
      if (args[0].equals("coordinator")) coordinate(rest);
      else storeFingerprints(rest[0]);
    } catch (Throwable failure) {
      MP.printError(EC.GENERAL, failure instanceof InvocationTargetException ? failure.getCause() : failure);
      System.exit(1);
    }
    System.exit(0);
  }

  /** RMI listens on all interfaces unless it gets a socket factory. */
  static void listenOnLoopback() throws IOException {
    RMISocketFactory.setSocketFactory(new RMISocketFactory() {
      public Socket createSocket(String host, int port) throws IOException {
        return new Socket(host, port);
      }
      public ServerSocket createServerSocket(int port) throws IOException {
        return new ServerSocket(port, 50, InetAddress.getByName("127.0.0.1"));
      }
    });
  }

  /** The last argument is the absolute path of the spec. */
  static void coordinate(String[] args) throws Exception {
    TLCGlobals.setNumWorkers(0);
    ToolIO.setUserDir(new File(args[args.length - 1]).getParent());
    TLCApp app = TLCApp.create(args);
    if (app.tool.getImpliedTemporals().length + app.impliedActions.length > 0) {
      say(${code.propertyIgnored}, "");
      return;
    }
    // TLC's own coordinator skips the assumptions.
    if (app.tool.checkAssumptions() != EC.NO_ERROR) return;
    int sets = Integer.getInteger(TLCServer.class.getName() + ".expectedFPSetCount", 0);
    TLCServer server = sets == 0 ? new TLCServer(app) : new DistributedFPSetTLCServer(app, sets);
    if (sets == 0) export((Remote) field(NonDistributedFPSetManager.class, "fpSet").get(server.fpSetManager));
    // The server enters a worker into this map before it starts the worker's thread.
    Field workerOfThread = field(TLCServerThread.class, "worker");
    field(TLCServer.class, "threadsToWorkers").set(server, new ConcurrentHashMap<Object, Object>() {
      public Object put(Object thread, Object worker) {
        try {
          Guard guard = new Guard(server, app, (TLCWorkerRMI) worker, RemoteServer.getClientHost());
          TLCWorkerRMI guarded = (TLCWorkerRMI) java.lang.reflect.Proxy.newProxyInstance(
              TLCWorkerRMI.class.getClassLoader(), new Class<?>[] {TLCWorkerRMI.class}, guard);
          workerOfThread.set(thread, new TLCWorkerSmartProxy(guarded));
          say(${code.threadJoined}, guard.address);
          return super.put(thread, guarded);
        } catch (IllegalAccessException | ServerNotActiveException failure) {
          throw new IllegalStateException(failure);
        }
      }
    });
    Method modelCheck = TLCServer.class.getDeclaredMethod("modelCheck");
    modelCheck.setAccessible(true);
    modelCheck.invoke(server);
  }

  static void storeFingerprints(String host) throws Exception {
    TLCServerRMI server = null;
    while (server == null) try {
      server = (TLCServerRMI) Naming.lookup("//" + host + ":" + TLCServer.Port + "/" + TLCServer.SERVER_NAME);
    } catch (java.rmi.ConnectException | java.rmi.NotBoundException early) {
      System.out.println("Waiting for " + host);
      Thread.sleep(2000);
    }
    // Two nested sets that take all of the memory, as in TLC's DistributedFPSet.
    FPSetConfiguration configuration = new FPSetConfiguration(1.0);
    configuration.setFpBits(1);
    FPSet set = FPSetFactory.getFPSet(configuration);
    String folder = Files.createTempDirectory("fingerprints").toString();
    set.init(1, folder, "fingerprints");
    export(set);
    server.registerFPSet(set, InetAddress.getLocalHost().getHostName());
    System.out.println("Storing fingerprints for " + host);
    try {
      // The coordinator still reads the set after the search, so wait until it is gone.
      for (;; Thread.sleep(1000)) server.isDone();
    } catch (RemoteException gone) {
      util.FileUtil.deleteDir(new File(folder), true);
    }
  }

  /** Since 2026, a set no longer exports itself, and RMI would try to send a copy. */
  static void export(Remote set) throws RemoteException {
    if (!(set instanceof UnicastRemoteObject)) UnicastRemoteObject.exportObject(set, 0);
  }

  static void say(int code, String text) {
    System.out.println("@!@!@STARTMSG " + code + ":0 @!@!@\\n" + text + "\\n@!@!@ENDMSG " + code + " @!@!@");
  }

  static Field field(Class<?> owner, String name) throws NoSuchFieldException {
    Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  /**
   * Stands between the coordinator and one thread of a worker. After any failure the worker is dropped for good, and
   * the coordinator queues its states again. TLC's own ways to recover lose states: a worker that gets a block twice
   * skips the successors in its cache, and one that the watchdog has removed can still be given a block.
   */
  static class Guard implements InvocationHandler {
    static final int PATIENCE_SECONDS = 30;
    static final ExecutorService calls = Executors.newCachedThreadPool();
    static boolean hasReported;
    final TLCServer server;
    final TLCApp app;
    final TLCWorkerRMI worker;
    final String address;
    volatile boolean isLost;

    Guard(TLCServer server, TLCApp app, TLCWorkerRMI worker, String address) {
      this.server = server;
      this.app = app;
      this.worker = worker;
      this.address = address;
    }

    public Object invoke(Object proxy, Method method, Object[] args) throws Throwable {
      // This keeps TLC's watchdog idle.
      if (method.getName().equals("isAlive")) return true;
      if (!isLost) try {
        Future<Object> answer = calls.submit(() -> method.invoke(worker, args));
        for (;;) try {
          return answer.get(PATIENCE_SECONDS / 3, TimeUnit.SECONDS);
        } catch (TimeoutException slow) {
          calls.submit(worker::isAlive).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        }
      } catch (ExecutionException | TimeoutException failure) {
        Throwable cause = failure;
        while (cause.getCause() != null && !(cause instanceof WorkerException)) cause = cause.getCause();
        if (cause instanceof WorkerException) throw reported((WorkerException) cause);
        if (cause instanceof NotSerializableException && args != null) expandHere((TLCState[]) args[0]);
        isLost = true;
        String reason = cause.getMessage() == null ? "it does not answer" : cause.getMessage();
        if (server.isRunning()) say(${code.threadLost}, address + ": " + reason);
        calls.submit(() -> { worker.exit(); return null; });
      }
      throw new java.rmi.ConnectException("the worker is lost");
    }

    /** Since 2026, a worker cannot send most evaluation errors. This finds the error again. */
    void expandHere(TLCState[] states) throws WorkerException, InterruptedException {
      for (TLCState state : states) {
        TLCState next = null;
        try {
          for (TLCState successor : app.getNextStates(state)) {
            successor.fingerPrint();
            app.checkState(state, next = successor);
            app.isInModel(next);
          }
        } catch (WorkerException found) {
          throw reported(found);
        } catch (RuntimeException | StackOverflowError failure) {
          throw reported(new WorkerException(failure.getMessage(), failure, state, next, true));
        }
      }
    }

    /** The coordinator prints the trace of the first exception, but not its cause. */
    WorkerException reported(WorkerException found) throws InterruptedException {
      synchronized (Guard.class) {
        while (hasReported && server.isRunning()) Thread.sleep(10);
        if (hasReported) return found;
        hasReported = true;
      }
      MP.printError(EC.GENERAL, found);
      // Workers do not count levels, and the trace would begin at any state of level 1.
      if (found.state1 != null) found.state1.setPredecessor(found.state1);
      return found;
    }
  }
}
`;

/** Writes the launcher to a folder, and returns its path. */
export function writeLauncher(folder: string): string {
  const path = join(folder, launcherName);
  writeFileSync(path, program);
  return path;
}

/** True if Java could not compile the launcher: only a JDK can. */
export function lacksCompiler(output: string): boolean {
  return output.includes('jdk.compiler');
}
