import FenceCommands

FenceAgentProgram.main()
