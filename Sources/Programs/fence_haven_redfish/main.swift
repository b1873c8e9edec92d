import CLinux
import FenceCommands
import FenceRunner

exit(FenceAgentProgram(.redfish).run(Array(CommandLine.arguments.dropFirst())))
