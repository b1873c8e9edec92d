import Statistics

extension MetricsWriter {
    /// Writes a gauge that is 1 or 0 and has no labels.
    mutating func gauge(_ name: String, _ value: Bool, help: String) { gauge(name, value ? 1 : 0, help: help) }

    /// Writes a gauge without labels.
    mutating func gauge(_ name: String, _ value: some BinaryInteger, help: String) {
        family(name, .gauge, help: help)
        sample(value)
    }

    /// Writes a counter without labels.
    mutating func counter(_ name: String, _ value: some BinaryInteger, help: String) {
        family(name, .counter, help: help)
        sample(value)
    }

    /// Writes a gauge that is 1 or 0 for each subject.
    mutating func flags<Subject>(
        _ name: String,
        of subjects: [(labels: MetricLabels, subject: Subject)],
        help: String,
        _ isSet: (Subject) -> Bool
    ) {
        family(name, .gauge, help: help)
        for (labels, subject) in subjects { sample(isSet(subject), labels) }
    }
}
