import Glibc
import HavenCommands

let words = CommandLine.arguments
let resource = getenv("OCF_RESOURCE_INSTANCE").map { String(cString: $0) }
// Output that nobody reads any more ends the command at its next line, as with other tools.
exit(Haven.run(as: words.first ?? "", Array(words.dropFirst()), resource: resource, .live))
