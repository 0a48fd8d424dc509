import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;

/** Prints the name that ZooKeeper takes for the identity of each certificate in a file. */
public class Subjects {
  public static void main(String[] arguments) throws Exception {
    var out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    var file = Files.newInputStream(Path.of(arguments[0]));
    for (var certificate : CertificateFactory.getInstance("X.509").generateCertificates(file)) {
      out.println(((X509Certificate) certificate).getSubjectX500Principal().getName());
    }
  }
}
