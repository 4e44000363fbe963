// cspell:ignore metadir
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import tlc2.TLC;
import tlc2.TLCGlobals;
import tlc2.output.EC;
import tlc2.tool.liveness.LiveWorker;
import util.SimpleFilenameToStream;
import util.ToolIO;
import util.UniqueString;

/**
 * Runs pcal.trans and TLC on many models in one JVM, since a JVM for each takes twenty times as long. Each line of the
 * input names a folder with Root.tla and some configurations. The output for X.cfg goes to X.out, and ends with the exit
 * code. If pcal.trans rejects the algorithm, its output goes to rejected.out instead.
 */
public class Batch {
  public static void main(String[] args) throws Exception {
    BufferedReader requests = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = requests.readLine()) != null; ) {
      Path folder = Path.of(line);
      if (Files.readString(folder.resolve("Root.tla")).contains("algorithm") && !translate(folder)) continue;
      try (var configs = Files.newDirectoryStream(folder, "*.cfg")) {
        for (Path config : configs) check(folder, config);
      }
    }
    System.exit(0);
  }

  static boolean translate(Path folder) throws Exception {
    ToolIO.setMode(ToolIO.TOOL);
    ToolIO.reset();
    var run = Class.forName("pcal.trans").getMethod("runMe", String[].class);
    run.setAccessible(true);
    run.invoke(null, (Object) new String[] {"-nocfg", folder.resolve("Root.tla").toString()});
    String output = String.join("\n", ToolIO.getAllMessages());
    boolean isAccepted = output.contains("Root.tla written");
    if (!isAccepted) Files.writeString(folder.resolve("rejected.out"), output);
    return isAccepted;
  }

  /** Clears the static fields in which TLC keeps the previous model. */
  static void reset() throws Exception {
    for (UniqueString name : UniqueString.internTbl.toMap().values()) name.setLoc(-1);
    UniqueString.setVariableCount(0);
    TLCGlobals.mainChecker = null;
    var finder = LiveWorker.class.getDeclaredField("errFoundByThread");
    finder.setAccessible(true);
    finder.setInt(null, -1);
  }

  static void check(Path folder, Path config) throws Exception {
    try (var out = new PrintStream(config.toString().replaceAll("cfg$", "out"))) {
      ToolIO.out = ToolIO.err = out;
      reset();
      TLC tlc = new TLC();
      tlc.handleParameters(new String[] {
        "-noGenerateSpecTE", "-fp", "0", "-metadir", config + ".states", "-config", config.toString(),
        folder.resolve("Root.tla").toString()
      });
      tlc.setResolver(new SimpleFilenameToStream(folder.toString()));
      out.println("Exit code " + EC.ExitStatus.errorConstantToExitStatus(tlc.process()));
    }
  }
}
