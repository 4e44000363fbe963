import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const fileName = 'OnLoopback.java';

/** Java's RMI listens on all interfaces unless it gets a socket factory. Java compiles this launcher on the fly. */
const program = `import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.rmi.server.RMISocketFactory;
import java.util.Arrays;

/** Runs the class named by the first argument, with RMI bound to 127.0.0.1. */
public class OnLoopback {
  public static void main(String[] args) throws Exception {
    RMISocketFactory.setSocketFactory(new RMISocketFactory() {
      public Socket createSocket(String host, int port) throws IOException {
        return new Socket(host, port);
      }
      public ServerSocket createServerSocket(int port) throws IOException {
        return new ServerSocket(port, 50, InetAddress.getByName("127.0.0.1"));
      }
    });
    Class.forName(args[0])
        .getMethod("main", String[].class)
        .invoke(null, (Object) Arrays.copyOfRange(args, 1, args.length));
  }
}
`;

/**
 * Writes the launcher to Java's working directory. Returns the arguments to put before a class that must listen on
 * loopback only.
 */
export function writeOnLoopback(folder: string): readonly string[] {
  writeFileSync(join(folder, fileName), program);
  return [fileName];
}

/** True if Java could not compile the program: only a JDK can. */
export function lacksCompiler(output: string): boolean {
  return output.includes('jdk.compiler');
}
