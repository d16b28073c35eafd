package dev.kvorum.kvnode.cli.keys;

import dev.kvorum.kvnode.cli.shell.CommandFailedException;
import java.util.List;
import java.util.Optional;

/** The arguments of a write: its key, as text or in base64, and perhaps one more word. */
record KeyAndOperand(byte[] key, Optional<String> operand) {

  /**
   * @param ifTooMany the advice if there is a further word
   */
  static KeyAndOperand of(List<String> arguments, Optional<String> base64, String ifTooMany) {
    int keyWords = base64.isPresent() ? 0 : 1;
    if (arguments.size() > keyWords + 1) {
      throw CommandFailedException.usage(
          "'" + arguments.getLast() + "' is one argument too many", ifTooMany);
    }
    return new KeyAndOperand(
        KeyEncoding.ofOne(arguments.stream().limit(keyWords).findFirst(), base64),
        arguments.stream().skip(keyWords).findFirst());
  }
}
