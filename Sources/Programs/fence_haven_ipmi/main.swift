import CLinux
import FenceCommands
import FenceRunner

exit(FenceAgentProgram(.ipmi).run(Array(CommandLine.arguments.dropFirst())))
