import ArgumentParser
import ClusterConfig
import ClusterModel

extension ConstraintCommand.Order {
    /// `constraint order set`.
    struct Sets: AgentCommand {
        static let configuration = CommandConfiguration(
            commandName: "set",
            abstract: "RESOURCE … [NAME=VALUE …] [set RESOURCE …] … [setoptions kind= symmetrical= id=].",
            discussion: """
                haven constraint order set Database Cache sequential=false set Web
                haven constraint order set Storage Database Scheduler setoptions kind=Optional
                haven constraint order set Queue1 Queue2 require-all=false set Scheduler

                Each resource starts after the one before it, and a set after all of the one before it. With sequential=false \
                the resources of a set do not wait for each other; with require-all=false neither, and what comes after them \
                waits for one of them alone. With action=promote, stop or demote a set is about that, not starts.
                """
        )

        @Argument(help: ArgumentHelp("Resources and options of sets.", valueName: "word"))
        var words: [String]

        func run(_ session: Session) throws(CommandFailure) {
            let (sets, options) = try Words.reading { () throws(WordProblems) in
                try SetWords.parse(words, ofOrder: true)
            }
            var constraint = OrderSet(id: "", sets: sets)
            for option in options {
                switch option.name {
                case "kind": constraint.kind = try Add.kind(option.value)
                case "symmetrical": constraint.symmetrical = try Words.boolean(option.name, option.value)
                case "id": constraint.id = option.value
                default:
                    throw CommandFailure(.usage, "an order has no \"\(option.name)\"; give kind=, symmetrical= and id=")
                }
            }
            try session.edit(.addOrderSet(constraint))
        }
    }
}

extension ConstraintCommand.Colocation {
    /// `constraint colocation set`.
    struct Sets: AgentCommand {
        static let configuration = CommandConfiguration(
            commandName: "set",
            abstract: "RESOURCE … [sequential=false] [set RESOURCE … [role=Promoted]] … [setoptions score= id=].",
            discussion: """
                haven constraint colocation set Storage Database VirtualIP
                haven constraint colocation set Web Cache sequential=false set VirtualIP setoptions score=100

                Each resource follows the one before it, and a set the next one. With sequential=false the resources of a set \
                do not follow each other.
                """
        )

        @Argument(help: ArgumentHelp("Resources and options of sets.", valueName: "word"))
        var words: [String]

        func run(_ session: Session) throws(CommandFailure) {
            let (sets, options) = try Words.reading { () throws(WordProblems) in
                try SetWords.parse(words, ofOrder: false)
            }
            var constraint = ColocationSet(id: "", sets: sets)
            for option in options {
                switch option.name {
                case "score": constraint.score = try Words.score(option.value)
                case "id": constraint.id = option.value
                default: throw CommandFailure(.usage, "a colocation has no \"\(option.name)\"; give score= and id=")
                }
            }
            try session.edit(.addColocationSet(constraint))
        }
    }
}
