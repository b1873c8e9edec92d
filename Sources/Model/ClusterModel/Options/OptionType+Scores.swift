import ConfigurationSchema

extension OptionType<Score> {
    /// A score from `lowest` up to INFINITY.
    static func score(from lowest: Score = .minusInfinity) -> OptionType {
        OptionType(
            .score(lowest: Int(lowest.value)),
            parse: { setting, _ throws(WordProblem) in
                if let score: Score = Score(setting.value) { return score }
                throw setting.refused(expected: "a number from \(lowest) to INFINITY, which is 1000000")
            },
            render: { $0.description },
            validate: within(lowest...Score.infinity)
        )
    }
}

extension OptionType<Int> {
    /// A number of failures, where INFINITY is stored as 0: no limit.
    static var failureCount: OptionType {
        OptionType(
            .score(lowest: 0),
            parse: { setting, _ throws(WordProblem) in
                if let count: Int = Int(failures: setting.value) { return count }
                throw setting.refused(expected: "a number of failures, or 0 for no limit")
            },
            render: { "\($0)" },
            validate: within(0...Int(Score.infinity.value))
        )
    }
}
