import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const fileName = 'OnLoopback.java';

/** Java's RMI listens at all addresses of a machine unless sockets are made for it. Java compiles this when it runs it. */
const program = `import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.rmi.server.RMISocketFactory;
import java.util.Arrays;

/** Runs the class that the first argument names, with all that RMI offers at 127.0.0.1 only. */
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

/** Writes the program into the folder in which the Javas run; answers what stands before the name of a class that is to listen on this machine only. */
export function writeOnLoopback(folder: string): readonly string[] {
  writeFileSync(join(folder, fileName), program);
  return [fileName];
}

/** True if Java could not compile the program: only a JDK can. */
export function lacksCompiler(output: string): boolean {
  return output.includes('jdk.compiler');
}
